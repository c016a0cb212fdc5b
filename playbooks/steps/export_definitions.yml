# Exports the broker's definitions to the environment's state. Each host asks its own node, and one answer is enough.
# If no node answers, the broker is started for the export.
- name: Export
  hosts: brokers
  gather_facts: false
  become: true
  vars:
    export_hosts: "{{ ansible_play_hosts | map('extract', hostvars) }}"
    export_replies: "{{ export_hosts | map(attribute='export_first') + export_hosts | map(attribute='export_second', default={}) }}"
    export_successes: "{{ export_replies | selectattr('json', 'defined') | selectattr('status', 'eq', 200) }}"
  tasks:
    - name: Ask the broker for its definitions
      ansible.builtin.uri: &request
        url: "{{ rabbitry_plan.broker.api }}/api/definitions"
        ca_path: "{{ rabbitry_plan.broker.api_ca_file or omit }}"
        url_username: "{{ stack_admin_user }}"
        url_password: "{{ rabbitry_plan.accounts.passwords.admin }}"
        force_basic_auth: true
        use_proxy: false
        return_content: true
        timeout: 10
      register: export_first
      # A broker that does not answer must not prevent its removal.
      failed_when: false
      no_log: true
      # The group may stand beside a managed broker, or beside Redis as the broker.
      when: rabbitry_plan.broker.is_own_rabbitmq

    - name: Start a broker that is down, for its definitions
      when: rabbitry_plan.broker.is_own_rabbitmq and export_successes | length == 0
      block:
        - name: Start the broker
          rabbitry.stack.services:
            names: [rabbitmq-server]
            state: started
          register: export_start
          failed_when: false
          when: not wiring_contained

        - name: Start the broker's container
          rabbitry.stack.containers:
            file: "{{ rabbitry_plan.containers.compose_file }}"
            env_file: "{{ rabbitry_plan.containers.directory }}/.env"
            project: "{{ wiring_project }}"
            names: "{{ rabbitry_plan.containers.brokers }}"
          failed_when: false
          when: wiring_contained

        - name: Ask the broker for its definitions again
          ansible.builtin.uri: *request
          register: export_second
          until: export_second.status | default(0) == 200
          # Only a start that has failed has a message, as after a `destroy` that has removed the service.
          retries: "{{ 1 if export_start.msg is defined else 10 }}"
          delay: 1
          failed_when: false
          no_log: true

    - name: Ask for internal exchanges, which newer releases do not export
      ansible.builtin.uri:
        url: "{{ rabbitry_plan.broker.api }}{{ export_path }}"
        ca_path: "{{ rabbitry_plan.broker.api_ca_file or omit }}"
        url_username: "{{ stack_admin_user }}"
        url_password: "{{ rabbitry_plan.accounts.passwords.admin }}"
        force_basic_auth: true
        use_proxy: false
        return_content: true
        timeout: 10
      vars:
        export_path: /api/exchanges?columns=vhost,name,type,durable,auto_delete,internal,arguments
      register: export_exchanges
      failed_when: false
      no_log: true
      when: rabbitry_plan.broker.is_own_rabbitmq

    - name: Write the definitions to a file
      rabbitry.stack.document:
        directory: "{{ stack_state_dir }}/backup"
        documents: "{{ {'definitions-' ~ now(fmt='%Y%m%d-%H%M%S') ~ '.json': export_whole} }}"
      vars:
        export_internal: >-
          {{ export_hosts | map(attribute='export_exchanges') | selectattr('json', 'defined') | selectattr('status', 'eq', 200) }}
        export_whole: "{{ export_successes[0].json | rabbitry.stack.whole_export(export_internal[0].json | default([])) }}"
      when: export_successes | length > 0
      run_once: true
      register: export_kept
