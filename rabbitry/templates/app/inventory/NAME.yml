# The environment NAME: this machine carries its whole stack. `./inv up --env NAME` sets it up.
# What it decides is in group_vars/NAME.yml. A host behind ssh has its name in the place of localhost.
# A machine carries one stack, which several projects can share.
all:
  children:
    NAME:
      children:
        brokers:
          hosts: &here
            localhost:
              ansible_connection: local
              # The Python that runs Ansible: a pyenv shim found by discovery may not run.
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
