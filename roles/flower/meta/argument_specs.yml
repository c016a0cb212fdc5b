argument_specs:
  main:
    short_description: Flower, the dashboard of a Celery application
    options:
      ## Flower
      flower_enabled:
        description: Whether Flower runs. If false, its service is removed.
        type: bool
        default: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_enabled
      flower_task_events:
        description: Whether Flower makes all workers send task events. Without them it shows no tasks.
        type: bool
        default: true
      flower_persist:
        description: Whether Flower keeps its list of tasks across restarts.
        type: bool
        default: true
      flower_wait_for:
        description: Addresses, as `host:port`, that must accept connections before Flower starts.
        type: list
        elements: str
        default: []

      ## Login
      flower_user_name:
        description: User name for Flower's login.
        type: str
        default: "flower"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_user
      flower_password:
        description: Password for Flower's login, in ASCII. You must set it.
        type: str
        default: ""
      flower_metrics_login:
        description: Whether `/metrics`, which shows the names of tasks and workers, needs the login too.
        type: bool
        default: true

      ## Network
      flower_bind:
        description: IP address on which Flower listens. Whoever logs in can run tasks, so keep it on loopback or use TLS.
        type: str
        default: "127.0.0.1"
      flower_port:
        description: TCP port on which Flower listens.
        type: int
        default: 5555  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_port
      flower_url_prefix:
        description: URL path of Flower behind a proxy, such as `/flower`; empty for `/`.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_url_prefix
      flower_certificate:
        description: TLS certificate, as the PEM texts `certificate`, `key` and `ca`; empty for plain HTTP. Renewing it needs no restart.
        type: dict
        default: {}
        no_log: true

      ## Queue lengths
      flower_broker_api:
        description: URL of RabbitMQ's management API, such as `http://127.0.0.1:15672/api/`; empty shows no queue lengths.
        type: str
        default: ""
      flower_broker_api_user:
        description: RabbitMQ user for `flower_broker_api`, with the tag monitoring.
        type: str
        default: ""
      flower_broker_api_password:
        description: Password of `flower_broker_api_user`.
        type: str
        default: ""
      flower_ca_file:
        description: File on the host with the CA certificates for `flower_broker_api`; empty for the system's.
        type: str
        default: ""

      ## The application, as the role celery_app has set it up
      flower_app:
        description: The application's `celery_app_name`; empty for a host's only application.
        type: str
        default: ""
      flower_module:
        description: Module of the Celery application, as for `celery -A`; by default the one that celery_app has installed.
        type: str
      flower_home:
        description: The application's directory, `celery_app_home`.
        type: path
        default: /opt/rabbitry
      flower_user:
        description: Unix account that Flower runs as.
        type: str
        default: celery
      flower_group:
        description: Unix group of that account.
        type: str
        default: celery
      flower_environment_file:
        description: File with the application's environment variables.
        type: path
        default: /etc/rabbitry/celery.env

      ## Internal
      flower_reach:
        description: Internal. Address at which the role connects to Flower, such as the name in its certificate; empty for `flower_bind`.
        type: str
        default: ""
