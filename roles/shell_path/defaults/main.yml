---
# Every variable of this role, in the order of meta/argument_specs.yml.
# What differs between platforms is loaded after Ansible has checked the types, hence the defaults of defaults.
shell_path_state: present
# A stack overrides this with the setting `stack_shell_path_users`.
shell_path_users: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_shell_path_users
shell_path_system: "{{ __shell_path_system | default(false) }}"
shell_path_directories: "{{ __shell_path_directories | default([]) }}"
shell_path_more_directories: []
shell_path_front: "{{ __shell_path_front | default(false) }}"
