# Binds the first queue so that it gets every task.
- name: Add a binding
  hosts: brokers
  gather_facts: false
  tasks:
    - name: Ask the management API
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ stack_management_port }}/api/bindings/{{ stack_vhost | urlencode }}/e/{{ stack_exchange }}/q/default"
        method: POST
        url_username: "{{ stack_admin_user }}"
        url_password: "{{ stack_admin_password }}"
        force_basic_auth: true
        body_format: json
        body: {routing_key: "#"}
        status_code: 201
