argument_specs:
  main:
    short_description: Celery workers as services, one for each entry of a list
    options:
      celery_worker_app:
        description: Name of the application where a host has several (see the role celery_app); empty for the only one.
        type: str
        default: ""
      celery_worker_home:
        description: Directory of the application (see the role celery_app).
        type: path
        default: /opt/rabbitry
      celery_worker_user:
        description: Account that the workers run as.
        type: str
        default: celery
      celery_worker_group:
        description: That account's group.
        type: str
        default: celery
      celery_worker_module:
        description: The Celery application, as `celery -A` takes it; by default the one that the role celery_app has put on the host.
        type: str
      celery_worker_environment_file:
        description: File with the variables of the application.
        type: path
        default: /etc/rabbitry/celery.env
      celery_worker_workers:
        description: >-
          The workers of this host; each is the service stack-worker-<name> (stack-worker-<app>-<name> of a named
          application), and one taken out is removed.
        type: list
        elements: dict
        default:
          - name: default
        options:
          name:
            description: Name of the worker, which its node has before the `@`.
            type: str
            required: true
          queues:
            description: Queues that it consumes; by default all of the application's that no other worker of this host names.
            type: list
            elements: str
          also:
            description: Internal. Further queues that it consumes, which are a broadcast's or Celery's default one.
            type: list
            elements: str
          keeps_heartbeat:
            description: Internal. Whether the application's `broker_heartbeat` counts also with the pools gevent, eventlet and solo.
            type: bool
          concurrency:
            description: Tasks at the same time; as the application's settings say when not given or 0.
            type: int
          pool:
            description: How tasks run; gevent and eventlet need their package in the application's requirements.
            type: str
            choices: [prefork, threads, gevent, eventlet, solo]
          autoscale:
            description: Most and fewest processes, as `"8,2"`, in place of `concurrency`.
            type: str
          time_limit:
            description: Seconds after which a task is killed; `celery_worker_time_limit` when not given (prefork and gevent).
            type: int
          soft_time_limit:
            description: Seconds after which a task gets an exception (prefork); a tenth before the limit when not given.
            type: int
          max_tasks_per_child:
            description: Tasks after which a process is replaced (prefork).
            type: int
          max_memory_per_child:
            description: KiB of memory after which a process is replaced (prefork).
            type: int
          memory_limit:
            description: Memory for all its processes together, as `2GB`; needs systemd or containers.
            type: str
          quiet:
            description: Whether it runs without heartbeat events, gossip and mingle, for a broker that counts messages.
            type: bool
          gossip:
            description: Whether it receives the heartbeat events of the other workers, as it does when not given.
            type: bool
          log_level:
            description: How much is logged, `INFO` when not given.
            type: str
            choices: [DEBUG, INFO, WARNING, ERROR, CRITICAL]
          arguments:
            description: Further arguments of `celery worker`, each one word, as `[--prefetch-multiplier=1]`.
            type: list
            elements: str
          unit_options:
            description: "Further lines of its systemd unit by section, as `{Service: [Nice=5]}`; refused on a host without systemd."
            type: dict
      celery_worker_programs:
        description: >-
          Other programs of the application's release; each is the service stack-program-<name>, and one taken out is removed.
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
              What it runs, a text or a list of words, without a shell. `$PORT`, `$BIND` and `$ADDRESS`, which is both, are
              filled in. Its own variables are in the application's variable `RABBITRY_PROGRAMS`, as JSON by the program's name.
            type: raw
            required: true
          port:
            description: Port to listen at.
            type: int
          socket:
            description: Whether it listens at the Unix socket `/run/rabbitry/<service>/socket`, in a command `$SOCKET`.
            type: bool
          health:
            description: Path that answers 200 when it works; that it listens when not given.
            type: str
          memory_limit:
            description: Memory for each replica with its child processes, as `2GB`; needs systemd or containers.
            type: str
          replicas:
            description: How many run, on ports that count up; 1 when not given.
            type: int
      celery_worker_bind:
        description: Address at which these programs listen.
        type: str
        default: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
      celery_worker_longest_task:
        description: >-
          Seconds that the longest task may run; a worker that is stopped gets so long to finish. With 0 no task is limited, and a worker
          gets 300 seconds, or the application's longest limit.
        type: int
        default: 0
      celery_worker_time_limit:
        description: Seconds after which a task without a limit of its own is killed; 0 for none. By default `celery_worker_longest_task`.
        type: int
      celery_worker_wait_for:
        description: Addresses `host:port` that must answer before a worker starts.
        type: list
        elements: str
        default: []
      celery_worker_exact_keys:
        description: Internal. Routing keys that also end a longer one, as `mails` ends `bulk.mails`; workers bind them exactly.
        type: list
        elements: str
        default: []
