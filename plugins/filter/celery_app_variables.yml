# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_app_variables
  author: The Rabbitry contributors
  short_description: '(Internal) Return an application''s environment variables: its `own` win over those of the
    role'
  description: |-
    Return an application's environment variables: its `own` win over those of the role.

    Of `optional`, the empty ones are not set. In PYTHONPATH the application's own paths come before the
    release in `home`, whose packages may be in `src/`.

    Internal: only for the roles and playbooks of the collection. Any release may change or remove it.
EXAMPLES: |
  {{ own | rabbitry.stack.celery_app_variables(home, always, optional) }}
