# How tasks come by their rights. The playbooks ask for root; on a Mac nothing needs it, and Homebrew refuses it.
# Of a Mac behind ssh nothing is known before it was looked at: write `ansible_become: false` for it.
# Containers are Docker's, whose group is enough.
ansible_become: "{{ not wiring_contained and wiring_layout.system != 'Darwin' }}"
# Ansible does not understand how sudo-rs, Ubuntu's since 25.10, asks for a password: the one beside it asks as ever.
ansible_sudo_exe: "{{ ansible_become_exe | default('$(command -v sudo.ws || echo sudo)') }}"
# Seconds that sudo may take on this machine. Ansible's 10 are too few while it is busy.
ansible_local_become_success_timeout: 60
# The Pythons that Ansible looks for on a host: those that work come before a `python3`, which may be too new or too old.
# Homebrew is not on the PATH of a login by ssh.
ansible_interpreter_python_fallback:
  - python3.13
  - python3.12
  - python3.11
  - python3.14
  - /opt/homebrew/bin/python3.14
  - /opt/homebrew/bin/python3.13
  - /opt/homebrew/bin/python3.12
  - /opt/homebrew/bin/python3.11
  # These need ansible-core 2.22.
  - python3.15
  - /opt/homebrew/bin/python3.15
  - /usr/bin/python3
  - python3
