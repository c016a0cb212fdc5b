---
argument_specs:
  main:
    short_description: The stack's tools on PATH
    description:
      - Puts directories on PATH for login and interactive shells, for all users by a file of the system, for the
        users named by a block in their own startup files.
    author: Rabbitry
    options:
      shell_path_state:
        type: str
        choices: [present, absent]
        default: present
        description: Whether the directories are put on PATH; `absent` gives every file back what it was.
      shell_path_users:
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_shell_path_users
        description: >-
          Users whose own startup files get a block (bash, zsh, sh); a user whose shell is another one is left out
          with a warning.
      shell_path_system:
        type: bool
        description: >-
          Whether a file of the system does it for the login shells of all users: `/etc/profile.d/rabbitry.sh`, on
          macOS `/etc/paths.d/rabbitry`; true on Linux, false on macOS, where it takes root.
      shell_path_directories:
        type: list
        elements: str
        description: >-
          The directories, in this order; on Linux `/usr/local/sbin` and `/usr/sbin`, on macOS `bin` and `sbin` of
          Homebrew's prefixes. One that is not there when a shell starts is left out.
      shell_path_more_directories:
        type: list
        elements: str
        default: []
        description: Further directories, later on PATH, such as `/opt/rabbitry/venv/bin` for `celery`.
      shell_path_front:
        type: bool
        description: >-
          Whether they come before what is on PATH already, otherwise behind it; true on macOS, as `brew shellenv`
          does, and false on Linux.
