# Written by `./inv render` from the function.
DOCUMENTATION:
  name: with_port
  author: The Rabbitry contributors
  short_description: (Internal) Return `host:port`, with an IPv6 address in brackets
  description: |-
    Return `host:port`, with an IPv6 address in brackets.

    Internal: only for the roles and playbooks of the collection. Any release may change or remove it.
EXAMPLES: |
  {{ host | rabbitry.stack.with_port(port) }}
