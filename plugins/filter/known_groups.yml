# Written by `./inv render` from the function.
DOCUMENTATION:
  name: known_groups
  author: The Rabbitry contributors
  short_description: Return a host pattern for the same hosts that names only existing `groups`; `more` are its
    end
  description: |-
    Return a host pattern for the same hosts that names only existing `groups`; `more` are its end.

    A group of the run exists only when it has a host, and Ansible warns of each other name in a pattern.
EXAMPLES: |
  {{ pattern | rabbitry.stack.known_groups(groups, more) }}
