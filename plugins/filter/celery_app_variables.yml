# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_app_variables
  author: The Rabbitry contributors
  short_description: 'Return an application''s environment variables: its `own` win over those of the role'
  description: |-
    Return an application's environment variables: its `own` win over those of the role.

    Of `optional`, the empty ones are not set. In PYTHONPATH the application's own paths come before the
    release in `home`, whose packages may be in `src/`.
EXAMPLES: |
  {{ own | rabbitry.stack.celery_app_variables(home, always, optional) }}
