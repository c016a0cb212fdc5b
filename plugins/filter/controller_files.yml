# Written by `./inv render` from the function.
DOCUMENTATION:
  name: controller_files
  author: The Rabbitry contributors
  short_description: Return the inventory and the generated passwords as a JSON document for a backup
  description: |-
    Return the inventory and the generated passwords as a JSON document for a backup.

    ``names`` are the inventory's groups and hosts, ``state`` is the environment's directory in `.state`.
EXAMPLES: |
  {{ inventory | rabbitry.stack.controller_files(names, state) }}
