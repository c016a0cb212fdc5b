# Written by `./inv render` from the function.
DOCUMENTATION:
  name: host_order
  author: The Rabbitry contributors
  short_description: Return the order in which the hosts of `groups` get a release; `among` are those that take
    part
  description: |-
    Return the order in which the hosts of `groups` get a release; `among` are those that take part.

    One host comes first, then one at a time, or a tenth of them with 20 hosts or more.
EXAMPLES: |
  {{ groups | rabbitry.stack.host_order(among=None) }}
