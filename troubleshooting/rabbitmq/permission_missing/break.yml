# Lets the application's account do nothing in its virtual host.
- name: Take the permissions away
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Allow nothing
      ansible.builtin.command: "rabbitmqctl set_permissions -p {{ stack_vhost }} {{ stack_user }} ^$ ^$ ^$"
      changed_when: true
- name: Make the workers reconnect
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Restart the workers
      ansible.builtin.systemd_service:
        name: "stack-worker-{{ item.name }}"
        state: restarted
        no_block: true
      loop: "{{ stack_workers }}"
