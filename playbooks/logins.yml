# Tells a command how Ansible would log in to each host and become root there. Changes nothing, and writes no file.
# With `rabbitry_tests_logins` it tries that. With `rabbitry_needs_logins` a refusal keeps the next playbook from running.
- name: Logins
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    logins_hosts: "{{ ansible_play_hosts | sort }}"
    logins_tests: "{{ logins_hosts | map('extract', hostvars, 'logins_test') | list }}"
  tasks:
    # With `no_log` Ansible would not say why a login fails.
    - name: Test the access to the host
      rabbitry.stack.access:
        lost: "{{ rabbitry_lost | default([]) }}"
      register: logins_test
      when: rabbitry_tests_logins | default(false)

    - name: Read the settings of the login
      rabbitry.stack.access:
        test: false
      register: logins_settings
      no_log: true

    # The inventory's passwords for sudo go to the command through a pipe.
    - name: Return the logins to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_logins: "{{ logins_hosts | map('extract', hostvars, 'logins_settings') | zip(logins_tests) | map('list') | map('combine') | list }}"
      run_once: true
      no_log: true

    - name: Stop the run if a host refuses the login
      ansible.builtin.fail:
      run_once: true
      when: rabbitry_needs_logins | default(false) and logins_tests | rejectattr('access.state', 'eq', 'entered') | list | length > 0
