# Written by `./inv render` from the function.
DOCUMENTATION:
  name: server_ports
  author: The Rabbitry contributors
  short_description: Return a server's ports as {plain, tls}; 0 is closed. With `tls_only`, `port` itself has TLS
  description: Return a server's ports as {plain, tls}; 0 is closed. With `tls_only`, `port` itself has TLS.
EXAMPLES: |
  {{ port | rabbitry.stack.server_ports(tls_port, tls_only) }}
