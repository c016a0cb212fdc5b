# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_loader_variables
  author: The Rabbitry contributors
  short_description: Return the variables of an application's environment that tell the stack's loader what to add
  description: |-
    Return the variables of an application's environment that tell the stack's loader what to add.

    `document` is the result of the filter `celery_settings`. With `defaults` `celery` the application gets
    only what the servers need, and `queue_type` if that is given; with `stack` it also gets the document's
    queues and exchange, and all its settings if it names no configuration. `acknowledge` is `early`, `late`
    or empty. `scheduler` is that of beat. `limits_dead_letters` is only recorded, for other checkouts.
EXAMPLES: |
  {{ document | rabbitry.stack.celery_loader_variables(defaults='stack', queue_type='',
      acknowledge='', scheduler='', limits_dead_letters=False) }}
