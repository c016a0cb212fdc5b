argument_specs:
  main:
    short_description: Celery workers as services, one for each entry of a list
    options:
      ## Workers
      celery_worker_workers:
        description: Workers of this host. Each becomes the service `stack-worker-NAME`, or `stack-worker-APP-NAME`; one that you take out is removed.
        type: list
        elements: dict
        default:
          - name: default
        options:
          name:
            description: Name of the worker, before the `@` in its node name.
            type: str
            required: true
          queues:
            description: Queues to consume; by default all of the application's that no other worker of this host lists.
            type: list
            elements: str
          also:
            description: >-
              Internal. Further queues to consume: broadcast queues, and Celery's default queue.
            type: list
            elements: str
          keeps_heartbeat:
            description: Internal. Whether the application's `broker_heartbeat` also applies with the pools gevent, eventlet and solo.
            type: bool
          concurrency:
            description: Number of tasks that run at once; by default, or with 0, the application's setting.
            type: int
          pool:
            description: Celery's execution pool. gevent and eventlet must be in the application's requirements.
            type: str
            choices: [prefork, threads, gevent, eventlet, solo]
          autoscale:
            description: Most and fewest processes, as `"8,2"`, in place of `concurrency`.
            type: str
          time_limit:
            description: Seconds after which a task is killed (prefork and gevent); by default `celery_worker_time_limit`.
            type: int
          soft_time_limit:
            description: Seconds after which a task gets an exception (prefork); by default a tenth less than `time_limit`.
            type: int
          max_tasks_per_child:
            description: Number of tasks after which a process is replaced (prefork).
            type: int
          max_memory_per_child:
            description: KiB of memory above which a process is replaced (prefork).
            type: int
          memory_limit:
            description: Memory limit for all the worker's processes together, such as `2GB`. Needs systemd or containers.
            type: str
          quiet:
            description: Whether to turn off heartbeat events, gossip and mingle, for a broker that counts messages.
            type: bool
          gossip:
            description: Whether the worker receives other workers' heartbeat events; true by default.
            type: bool
          log_level:
            description: Lowest level that is logged; by default `INFO`.
            type: str
            choices: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
          arguments:
            description: Further arguments of `celery worker`, each one word, as `[--prefetch-multiplier=1]`.
            type: list
            elements: str
          unit_options:
            description: >-
              Further lines of the systemd unit by section, as `{Service: [Nice=5]}`. Refused without systemd.
            type: dict
      celery_worker_wait_for:
        description: Addresses, as `host:port`, that must accept connections before a worker starts.
        type: list
        elements: str
        default: []

      ## Time limits
      celery_worker_longest_task:
        description: >-
          Seconds that a stopping worker waits for its tasks, and the default time limit. With 0 the role sets no limit, and a worker waits
          300 seconds or the application's longest limit.
        type: int
        default: 0
      celery_worker_time_limit:
        description: Seconds after which a task without a limit of its own is killed; 0 for none. By default `celery_worker_longest_task`.
        type: int

      ## Other programs
      celery_worker_programs:
        description: Other programs of the application, such as a web server. Each becomes the service `stack-program-NAME`; one that you take out is removed.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the program.
            type: str
            required: true
          command:
            description: >-
              Command, as a text or a list of words, run without a shell. `$PORT`, `$BIND` and `$ADDRESS` (both) are filled in. The program's
              own environment variables are in `RABBITRY_PROGRAMS`, as JSON by its name.
            type: raw
            required: true
          port:
            description: TCP port on which the program listens.
            type: int
          socket:
            description: Whether the program listens on the Unix socket `/run/rabbitry/SERVICE/socket`, which is `$SOCKET` in its command.
            type: bool
          health:
            description: URL path that answers 200 when the program works; by default it only has to listen.
            type: str
          domain:
            description: Host name that the health check sends in its request.
            type: str
          memory_limit:
            description: Memory limit for each replica with its child processes, such as `2GB`. Needs systemd or containers.
            type: str
          replicas:
            description: Number of copies, on consecutive ports; by default 1.
            type: int
      celery_worker_bind:
        description: IP address on which `celery_worker_programs` listen.
        type: str
        default: "127.0.0.1"

      ## The application, as the role celery_app has set it up
      celery_worker_app:
        description: The application's `celery_app_name`; empty for a host's only application.
        type: str
        default: ""
      celery_worker_module:
        description: Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
        type: str
      celery_worker_home:
        description: The application's directory, `celery_app_home`.
        type: path
        default: /opt/rabbitry
      celery_worker_user:
        description: Unix account that the workers run as.
        type: str
        default: celery
      celery_worker_group:
        description: Unix group of that account.
        type: str
        default: celery
      celery_worker_environment_file:
        description: File with the application's environment variables.
        type: path
        default: /etc/rabbitry/celery.env

      ## Internal
      celery_worker_exact_keys:
        description: Internal. Routing keys that are also the end of a longer one, as `mails` is of `bulk.mails`. Workers bind them exactly.
        type: list
        elements: str
        default: []
