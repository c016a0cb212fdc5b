# Written by `./inv render` from the function.
DOCUMENTATION:
  name: app_environment
  author: The Rabbitry contributors
  short_description: (Deprecated) Return an application's environment variables with the placeholders replaced by
    its own URLs
  description: |-
    Return an application's environment variables with the placeholders replaced by its own URLs.

    Deprecated: no role or playbook of the collection uses this filter. It stays for those of users.
EXAMPLES: |
  {{ environment | rabbitry.stack.app_environment(broker_url, backend_url, redis_url='') }}
