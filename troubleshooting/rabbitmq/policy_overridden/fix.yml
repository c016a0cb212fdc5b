# Deletes the policy of break.yml.
- name: Delete the other policy
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Clear it
      ansible.builtin.command: "rabbitmqctl -p {{ stack_vhost }} clear_policy cap"
      changed_when: true
