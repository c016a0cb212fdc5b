# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_app_defaults
  author: The Rabbitry contributors
  short_description: Complete the arguments of the filter `celery_loader_variables` for the application `app`
  description: |-
    Complete the arguments of the filter `celery_loader_variables` for the application `app`.

    An application keeps the defaults that it was set up with, and a new one gets Celery's. A play that
    `has_settings` of its own for the application asks for the stack's.
EXAMPLES: |
  {{ given | rabbitry.stack.celery_app_defaults(installed, app='', has_settings=False) }}
