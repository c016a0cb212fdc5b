# Puts a classic queue in the place of one of the application's.
- name: Stop the workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop them
      ansible.builtin.systemd_service:
        name: "stack-worker-{{ item.name }}"
        state: stopped
      loop: "{{ stack_workers }}"
- name: Make the queue classic
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Delete the queue
      ansible.builtin.command: "rabbitmqctl delete_queue -p {{ stack_vhost }} {{ stack_queues[0] }}"
      changed_when: true
    - name: Declare a classic queue with the same name
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ stack_management_port }}/api/queues/{{ stack_vhost | urlencode }}/{{ stack_queues[0] }}"
        method: PUT
        url_username: "{{ stack_admin_user }}"
        url_password: "{{ stack_admin_password }}"
        force_basic_auth: true
        body_format: json
        body: {durable: true, arguments: {x-queue-type: classic}}
        status_code: [201, 204]
- name: Start the workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Start them
      ansible.builtin.systemd_service:
        name: "stack-worker-{{ item.name }}"
        state: started
        no_block: true
      loop: "{{ stack_workers }}"
