# Deletes the binding of break.yml.
- name: Delete the binding
  hosts: brokers
  gather_facts: false
  tasks:
    - name: Ask the management API
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ stack_management_port }}/api/bindings/{{ stack_vhost | urlencode }}/e/{{ stack_exchange }}/q/default/%2523"
        method: DELETE
        url_username: "{{ stack_admin_user }}"
        url_password: "{{ stack_admin_password }}"
        force_basic_auth: true
        use_proxy: false
        status_code: 204
