# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_fitted_workers
  author: The Rabbitry contributors
  short_description: Fit `workers` and their limits to the settings of the application `app`, as `up` does
  description: |-
    Fit `workers` and their limits to the settings of the application `app`, as `up` does.

    `longest_task` is 0 unless the play sets it. With the stack's defaults nothing is fitted: a worker without
    queues consumes `default`, and each task is limited.
EXAMPLES: |
  {{ workers | rabbitry.stack.celery_fitted_workers(installed, app='', longest_task=0) }}
