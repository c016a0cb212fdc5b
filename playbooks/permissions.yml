# Restores owner and mode of everything in the ledger of each host, then starts services that do not run.
- name: Check that the hosts belong to this environment
  ansible.builtin.import_playbook: steps/guard.yml

- name: Permissions
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Correct owners and modes and write the result
      block:
        - name: Correct owners and modes
          rabbitry.stack.ownership:
            backend_password: "{{ rabbitry_plan.redis.password if 'backends' in group_names and not stack_backend_url else '' }}"
            broker: "{{ permissions_login if 'brokers' in group_names and stack_admin_user and not stack_broker_url else omit }}"
          vars:
            permissions_login: {username: "{{ stack_admin_user }}", password: "{{ stack_admin_password }}"}
          register: permissions_result
          # It may restart a broker, and only one may be down at a time.
          throttle: "{{ 1 if groups.brokers | default([]) | length > 1 else 0 }}"
      always:
        - name: Write the corrections to permissions.json
          rabbitry.stack.document:
            directory: "{{ stack_state_dir }}"
            documents:
              permissions.json: "{{ groups | rabbitry.stack.stack_hosts | map('extract', hostvars) | rabbitry.stack.restored }}"
          become: false
          changed_when: false
          run_once: true

        - name: Return the corrections to the command
          ansible.builtin.set_stats:
            data:
              rabbitry_answers: "{{ groups | rabbitry.stack.stack_hosts | map('extract', hostvars) | rabbitry.stack.restored }}"
          run_once: true

    # This comes after the files, because RabbitMQ does not start if it cannot write them.
    - name: Start services that do not run
      rabbitry.stack.services:
        state: started
      when: not ansible_check_mode and not permissions_result.missing
