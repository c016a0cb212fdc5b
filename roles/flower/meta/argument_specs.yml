argument_specs:
  main:
    short_description: Flower, the dashboard of a Celery application
    options:
      flower_enabled:
        description: Whether Flower runs; when not, its service is removed.
        type: bool
        default: true  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_enabled
      flower_app:
        description: Name of the application where a host has several (see the role celery_app); empty for the only one.
        type: str
        default: ""
      flower_home:
        description: Directory of the application (see the role celery_app).
        type: path
        default: /opt/rabbitry
      flower_user:
        description: Account that Flower runs as.
        type: str
        default: celery
      flower_group:
        description: That account's group.
        type: str
        default: celery
      flower_module:
        description: The Celery application, as `celery -A` takes it; by default the one that the role celery_app has put on the host.
        type: str
      flower_environment_file:
        description: File with the variables of the application.
        type: path
        default: /etc/rabbitry/celery.env
      flower_bind:
        description: Address to listen at. Whoever logs in can run tasks, so keep it local or put TLS before it.
        type: str
        default: "127.0.0.1"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_bind
      flower_port:
        description: Port to listen at.
        type: int
        default: 5555  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_port
      flower_reach:
        description: Internal. Where the role reaches Flower, if that is not the address that it listens on; a certificate may be for a name only.
        type: str
        default: ""
      flower_url_prefix:
        description: Path that Flower is found at behind a proxy, as `/flower`; empty is the top.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_url_prefix
      flower_task_events:
        description: Whether Flower tells all workers to send events of tasks, without which it shows no task.
        type: bool
        default: true
      flower_certificate:
        type: dict
        default: {}
        no_log: true
        description: With it the pages are served by TLS; the PEM texts `certificate`, `key` and `ca`. A new one is taken without a restart.
      flower_user_name:
        description: Name to log in with.
        type: str
        default: "flower"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_flower_user
      flower_password:
        description: Password to log in with, of any ASCII characters; needed.
        type: str
        default: ""
      flower_metrics_login:
        description: Whether `/metrics`, which has the names of tasks and workers, asks for the name and password too.
        type: bool
        default: false
      flower_persist:
        description: Whether Flower remembers tasks over a restart.
        type: bool
        default: true
      flower_broker_api:
        description: The broker's management API, like `http://127.0.0.1:15672/api/`, for queue lengths; empty for none.
        type: str
        default: ""
      flower_broker_api_user:
        description: User of that API, who needs the tag monitoring.
        type: str
        default: ""
      flower_broker_api_password:
        description: That user's password.
        type: str
        default: ""
      flower_ca_file:
        description: File on the host with the CAs by which an API with TLS is trusted; empty are the system's.
        type: str
        default: ""
      flower_wait_for:
        description: Addresses `host:port` that must answer before Flower starts.
        type: list
        elements: str
        default: []
