# Written by `./inv render` from the function.
DOCUMENTATION:
  name: apps_topology
  author: The Rabbitry contributors
  short_description: (Deprecated) Return the exchanges, queues, bindings and policies that the applications need,
    all together
  description: |-
    Return the exchanges, queues, bindings and policies that the applications need, all together.

    ``dead_letters`` is the limit that the inventory asks for, or 0.
    Raises ValueError for what ``celery_topology`` refuses.

    Deprecated: no role or playbook of the collection uses this filter. It stays for those of users.
EXAMPLES: |
  {{ applications | rabbitry.stack.apps_topology(dead_letters=0) }}
