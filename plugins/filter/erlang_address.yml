# Written by `./inv render` from the function.
DOCUMENTATION:
  name: erlang_address
  author: The Rabbitry contributors
  short_description: Return an IPv4 address as Erlang writes it, such as `{127,0,0,1}`
  description: Return an IPv4 address as Erlang writes it, such as `{127,0,0,1}`.
EXAMPLES: |
  {{ address | rabbitry.stack.erlang_address }}
