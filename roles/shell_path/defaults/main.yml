# The variables of the role shell_path, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.
# In a stack, the variables that plugins/plugin_utils/plan/table.yml lists get their values from the
# `stack_*` settings, which docs/reference/variables.md explains.

## Whose PATH

# `present` puts the directories on PATH; `absent` restores every file that the role has changed.
shell_path_state: present

# Whether to change PATH for all users' login shells. By default true on Linux, and false on macOS, where it needs root.
shell_path_system: "{{ __shell_path_system | default(false) }}"

# Users whose own startup files for bash, zsh, fish or sh are changed. A user with another shell is skipped with a warning.
shell_path_users: []

## Directories

# Directories to put on PATH, in order, if they exist when a shell starts. By default `/usr/local/sbin` and `/usr/sbin` on Linux,
# and Homebrew's `bin` and `sbin` on macOS.
shell_path_directories: "{{ __shell_path_directories | default([]) }}"

# Further directories, which follow those, such as `/opt/rabbitry/venv/bin` for `celery`.
shell_path_more_directories: []

# Whether the directories go to the front of PATH, and not to its end. By default true on macOS and false on Linux.
shell_path_front: "{{ __shell_path_front | default(false) }}"
