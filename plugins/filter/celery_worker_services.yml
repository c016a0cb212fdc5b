# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_worker_services
  author: The Rabbitry contributors
  short_description: Return a service for each worker, named stack-worker-<name>, or stack-worker-<app>-<name>
  description: |-
    Return a service for each worker, named stack-worker-<name>, or stack-worker-<app>-<name>.

    Each has the keys of `common`, and `command` with its own words in place of those such as `$QUEUES`.
    In the directory `run` each worker writes a file when it is ready. `exact_keys` are routing keys that
    also end a longer one of the application, and that workers must therefore bind exactly. `time_limit` is
    for tasks without a limit of their own; 0 is none.
    Raises ValueError with every fault of every worker in one sentence each, joined by "; ".
EXAMPLES: |
  {{ workers | rabbitry.stack.celery_worker_services(common, command, app, module, exact_keys, run,
      longest_task, time_limit) }}
