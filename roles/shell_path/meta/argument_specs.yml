---
argument_specs:
  main:
    short_description: The stack's tools on PATH
    description:
      - Puts directories on PATH for login and interactive shells, for all users by a file of the system, for the
        users named by a block in their own startup files.
    author: Rabbitry
    options:
      ## Whose PATH
      shell_path_state:
        description: >-
          `present` puts the directories on PATH; `absent` restores every file that the role has changed.
        type: str
        choices: [present, absent]
        default: present
      shell_path_system:
        description: Whether to change PATH for all users' login shells. By default true on Linux, and false on macOS, where it needs root.
        type: bool
      shell_path_users:
        description: Users whose own startup files for bash, zsh, fish or sh are changed. A user with another shell is skipped with a warning.
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_shell_path_users

      ## Directories
      shell_path_directories:
        description: >-
          Directories to put on PATH, in order, if they exist when a shell starts. By default `/usr/local/sbin` and `/usr/sbin` on Linux, and
          Homebrew's `bin` and `sbin` on macOS.
        type: list
        elements: str
      shell_path_more_directories:
        description: Further directories, which follow those, such as `/opt/rabbitry/venv/bin` for `celery`.
        type: list
        elements: str
        default: []
      shell_path_front:
        description: Whether the directories go to the front of PATH, and not to its end. By default true on macOS and false on Linux.
        type: bool
