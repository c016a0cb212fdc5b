# Tells a command how Ansible would log in to each host and become root there. Connects to no host, and writes no file.
- name: Logins
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  # The inventory's passwords for sudo go to the command through a pipe.
  no_log: true
  tasks:
    - name: Read the settings of the login
      rabbitry.stack.access:
        test: false
      register: logins_result

    - name: Return the login settings to the command
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {inventory_hostname: logins_result.login} }}"
