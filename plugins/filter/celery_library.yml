# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_library
  author: The Rabbitry contributors
  short_description: The Python files of an application's `lib`, as `files` of the module `place`
  description: The Python files of an application's `lib`, as `files` of the module `place`.
EXAMPLES: |
  {{ home | rabbitry.stack.celery_library }}
