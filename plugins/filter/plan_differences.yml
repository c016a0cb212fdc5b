# Written by `./inv render` from the function.
DOCUMENTATION:
  name: plan_differences
  author: The Rabbitry contributors
  short_description: Compare two plans of a host, and return for each of "roles", "settings" and "broker" whether
    it differs
  description: |-
    Compare two plans of a host, and return for each of "roles", "settings" and "broker" whether it
    differs.

    `roles` is whatever a role is given, `settings` the applications' own files, with which they must be
    imported again, and `broker` what the roles rabbitmq and redis are given.
EXAMPLES: |
  {{ before | rabbitry.stack.plan_differences(after) }}
