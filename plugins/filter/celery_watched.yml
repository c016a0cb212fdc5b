# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_watched
  author: The Rabbitry contributors
  short_description: The paths whose change makes a restart of workers, beat and Flower necessary
  description: The paths whose change makes a restart of workers, beat and Flower necessary.
EXAMPLES: |
  {{ home | rabbitry.stack.celery_watched }}
