# Tests the connection and root access to every host, and writes the results for the commands and for SSH tunnels.
- name: Access
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Test the access to the host
      rabbitry.stack.access:
        lost: "{{ rabbitry_lost | default([]) }}"
      register: access_result

    - name: Write the results to access.json
      rabbitry.stack.document:
        directory: "{{ stack_state_dir }}"
        documents:
          access.json:
            schema: 1
            hosts: "{{ groups | rabbitry.stack.stack_hosts | sort | map('extract', hostvars, ['access_result', 'access']) | list }}"
      run_once: true
      changed_when: false
