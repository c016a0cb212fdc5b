# This machine carries the whole stack. The default of every command.
# What it decides differently from group_vars/all/stack.yml goes into group_vars/local.yml.
all:
  children:
    local:
      children:
        brokers:
          hosts: &here
            localhost:
              ansible_connection: local
              # The environment that `inv` made: a pyenv shim found by discovery may not run.
              ansible_python_interpreter: "{{ ansible_playbook_python }}"
        backends:
          hosts: *here
        workers:
          hosts: *here
        # Of several hosts one beat is active, and another takes over.
        scheduler:
          hosts: *here
        dashboard:
          hosts: *here
