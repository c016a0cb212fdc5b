# Written by `./inv render` from the function.
DOCUMENTATION:
  name: writable_in_unit
  author: The Rabbitry contributors
  short_description: Return the lines that let a package's systemd unit write to `directory` and not only to `usual`
  description: Return the lines that let a package's systemd unit write to `directory` and not only to `usual`.
EXAMPLES: |
  {{ directory | rabbitry.stack.writable_in_unit(usual) }}
