# Written by `./inv render` from the function.
DOCUMENTATION:
  name: connect_address
  author: The Rabbitry contributors
  short_description: Return where a client on the same host reaches a server that listens on `bind`
  description: |-
    Return where a client on the same host reaches a server that listens on `bind`.

    Of several addresses the first counts. One that stands for all interfaces becomes loopback.
EXAMPLES: |
  {{ bind | rabbitry.stack.connect_address }}
