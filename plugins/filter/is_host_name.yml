# Written by `./inv render` from the function.
DOCUMENTATION:
  name: is_host_name
  author: The Rabbitry contributors
  short_description: Return whether an address is a name that must be looked up, and neither an IP address nor empty
  description: Return whether an address is a name that must be looked up, and neither an IP address nor empty.
EXAMPLES: |
  {{ address | rabbitry.stack.is_host_name }}
