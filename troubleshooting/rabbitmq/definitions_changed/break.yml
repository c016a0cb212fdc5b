# Removes the monitoring user's tag.
- name: Change a user by hand
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Take its tags away
      ansible.builtin.command: "rabbitmqctl set_user_tags {{ stack_monitor_user }}"
      changed_when: true
