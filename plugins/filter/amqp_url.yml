DOCUMENTATION:
  name: amqp_url
  author: The Rabbitry contributors
  short_description: Return ``amqp://user:password@host:port/vhost``, with special characters percent-encoded
  description: |-
    Return ``amqp://user:password@host:port/vhost``, with special characters percent-encoded.

    With `tls` it is ``amqps://…``; which CA is trusted is said by Celery's setting `broker_use_ssl`.

    The virtual host ``/`` ends the URL as ``/%2F``, ``app`` as ``/app``.
    Raises ValueError for an empty user or virtual host and for an invalid host or port.
EXAMPLES: |
  {{ user | rabbitry.stack.amqp_url(password, host, port, vhost, tls=False) }}
