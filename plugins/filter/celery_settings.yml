# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_settings
  author: The Rabbitry contributors
  short_description: 'Return the content of stack_settings.json, the Celery settings that the stack offers an application:
    {"schema", "exchange", "queue_type", "queues", "master_port", "settings"}, all of it JSON'
  description: |-
    Return the content of stack_settings.json, the Celery settings that the stack offers an application:
    {"schema", "exchange", "queue_type", "queues", "master_port", "settings"}, all of it JSON.

    The first queue is the default one. Without `queue_type` the Celery set decides it. `settings` are Celery
    settings by their lower-case names, and override ours. With several `brokers` a client fails over within
    seconds. `master` is the name of Redis' master in the sentinels, "" when there are none, and `master_port`
    the port of it that clients use. `ca_file` has the CAs of a broker and backend with TLS; which of them has
    it is said by `broker_tls` and `backend_tls`, by default both, and without a file the system's CAs count.
    `broker` is a kind of brokers.py beside this file; with Redis, `longest_countdown` are the seconds that a
    task may wait at a worker. A `visibility_timeout` replaces the one that follows from these.
    Raises ValueError for no queue, and for an unknown set.
EXAMPLES: |
  {{ queues | rabbitry.stack.celery_settings(exchange='tasks', queue_type='', longest_task=300,
      prefetch=4, celery_set='5.7', events=True, brokers=1, master='', settings=None, ca_file='',
      broker='rabbitmq', longest_countdown=0, broker_tls=None, backend_tls=None, master_port=0,
      visibility_timeout=0) }}
