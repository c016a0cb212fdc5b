# Written by `./inv render` from the function.
DOCUMENTATION:
  name: with_port
  author: The Rabbitry contributors
  short_description: Return `host:port`, with an IPv6 address in brackets
  description: Return `host:port`, with an IPv6 address in brackets.
EXAMPLES: |
  {{ host | rabbitry.stack.with_port(port) }}
