# Written by `./inv render` from the function.
DOCUMENTATION:
  name: redis_quoted
  author: The Rabbitry contributors
  short_description: (Internal) Return a text as one argument in a configuration file of Redis
  description: |-
    Return a text as one argument in a configuration file of Redis.

    Internal: only for the roles and playbooks of the collection. Any release may change or remove it.
EXAMPLES: |
  {{ text | rabbitry.stack.redis_quoted }}
