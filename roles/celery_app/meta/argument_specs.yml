argument_specs:
  main:
    short_description: The code, environment and configuration of a Celery application; no process
    options:
      ## The application
      celery_app_source:
        description: >-
          Where the code comes from: a directory or wheel on the machine that runs Ansible, `git+https://…@ref`, a package such as
          `shop==1.4.2`, or `existing:/srv/shop` on the host. Empty for the sample application.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_source
      celery_app_module:
        description: Module of the Celery application, as for `celery -A`.
        type: str
        default: "sample"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_module
      celery_app_name:
        description: Name that tells several applications on a host apart, in their accounts and paths; empty for the only one.
        type: str
        default: ""
      celery_app_environment:
        description: Further environment variables of the application. Values may have any characters.
        type: dict
        default: {}

      ## Broker and result backend
      celery_app_broker_url:
        description: URL of the broker, with user and password. The filter `amqp_url` builds one.
        type: str
        default: amqp://127.0.0.1:5672//
      celery_app_result_backend:
        description: URL of the result backend, with its password, in which special characters are percent-encoded.
        type: str
        default: redis://127.0.0.1:6379/0
      celery_app_results:
        description: >-
          `redis` stores results in `celery_app_result_backend`; `settings` stores them where the application's settings say. Rabbitry's test
          tasks always use that backend.
        type: str
        choices: [redis, settings]
        default: redis
      celery_app_trusted_ca:
        description: CA certificates, as PEM text, that signed those of the broker and result backend; empty without TLS.
        type: str
        default: ""
      celery_app_trusted_ca_file:
        description: Path on the host to which `celery_app_trusted_ca` is written, for use in URLs and settings; empty for no file.
        type: str
        default: ""

      ## Celery's settings
      celery_app_settings:
        description: >-
          Celery settings from the filter `celery_settings`, importable as `stack_settings`. With them the application gets the stack's
          defaults in place of Celery's.
        type: dict
        default: {}
      celery_app_defaults:
        description: >-
          Choices for settings that the application leaves open: `defaults` (`celery` or `stack`; by default as it was set up), `acknowledge`
          (`early` or `late`), `queue_type` and `scheduler`.
        type: dict
        default: {}

      ## Django and database
      celery_app_django_settings:
        description: Django's settings module, passed as DJANGO_SETTINGS_MODULE; empty without Django.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_django_settings
      celery_app_secret_key:
        description: Django's secret key, passed as SECRET_KEY; empty sets no variable.
        type: str
        default: ""
        no_log: true
      celery_app_database_url:
        description: URL of the application's database, passed as DATABASE_URL; empty sets no variable.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_database_url
        no_log: true

      ## Python and packages
      celery_app_python:
        description: >-
          Python on the host, 3.11 or newer, as `/usr/bin/python3.12` or `3.12`; empty for what the project asks for, or else the system's. uv
          downloads a missing version.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_python
      celery_app_venv:
        description: Path of an existing virtual environment on the host, with Celery, to use unchanged; empty builds one.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_venv
      celery_app_set:
        description: Celery version, with pinned dependencies, for an application that pins none.
        type: str
        choices: ["5.7", "5.6"]
        default: "5.7"
      celery_app_requirements_file:
        description: Requirements file on the machine that runs Ansible; empty for the project's uv.lock, poetry.lock, requirements.txt or pyproject.toml.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_requirements
      celery_app_index:
        description: URL of the Python package index, with its login if it needs one; empty for the default of pip and uv.
        type: str
        default: ""
        no_log: true
      celery_app_ca_file:
        description: File on the host with the CA certificates for package downloads; empty for the system's.
        type: str
        default: ""
      celery_app_cache:
        description: Directory for downloads and builds on the machine that runs Ansible.
        type: path

      ## Account and directories
      celery_app_user:
        description: Unix account that runs the application. It is created if missing.
        type: str
        default: celery
      celery_app_group:
        description: Unix group of that account.
        type: str
        default: celery
      celery_app_home:
        description: Directory for the application's releases and virtual environments.
        type: path
        default: /opt/rabbitry
      celery_app_directories:
        description: >-
          Directories outside the release that the application writes to, as paths or `{path, mode}`. They are created for its account, and
          kept unless empty.
        type: list
        elements: raw
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_directories
      celery_app_writable:
        description: Folders inside the release that the application writes to. Each becomes a link into its data directory.
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_writable
      celery_app_open_files:
        description: Most files that each process may have open, up to the host's own limit.
        type: int
        default: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files

      ## Releases
      celery_app_allow_development:
        description: Internal. The settings that may have a value for development, such as `DEBUG`; `*` stands for all.
        type: list
        elements: str
        default: ["*"]
      celery_app_pools:
        description: Pools that the workers use, such as `gevent`. A release that lacks a pool's package is refused.
        type: list
        elements: str
        default: [prefork]
      celery_app_beat:
        description: Whether beat runs for this application, so that a release with a broken scheduler or schedule is refused. True by default in a stack.
        type: bool
        default: false
      celery_app_release_commands:
        description: Commands, such as migrations, that run once as the application's account before a release is used. Each is a text or a list of words.
        type: list
        elements: raw
        default: []
      celery_app_release_seconds:
        description: Seconds after which a release command is killed and counts as failed.
        type: int
        default: 1800
      celery_app_release_first:
        description: Whether this host runs the release commands. Only one of the application's hosts should.
        type: bool
        default: true
      celery_app_release_shared:
        description: Whether other hosts run the application too. No host then uses a release before the release commands have run.
        type: bool
        default: false

      ## Task logs and outcomes
      celery_app_task_log:
        description: Whether workers log that a task was received, has succeeded or is retried. They always log unexpected exceptions.
        type: bool
        default: true

      ## Internal
      celery_app_uv:
        description: Internal. Path of uv on the host; empty for the one on PATH, or else one that the role installs in the application's home.
        type: str
        default: ""
      celery_app_own_queues:
        description: Internal. Whether the application's settings name its queues, and not `celery_app_settings`. True with Celery's defaults.
        type: bool
      celery_app_consumed:
        description: Internal. Queues that workers consume. A note names any other queue that the application sends tasks to; empty for no notes.
        type: list
        elements: str
      celery_app_facts:
        description: >-
          Internal. Where the import's report is saved on the machine that runs Ansible, as `directory` and the application's `label`; empty
          saves none.
        type: dict
        default: {}
      celery_app_programs:
        description: Internal. Commands of the application's other services, such as `gunicorn shop.wsgi`. A release that lacks one is refused.
        type: list
        elements: raw
        default: []
      celery_app_despite_failures:
        description: Internal. Whether a deployment keeps a release whose tasks fail.
        type: bool
        default: false
      celery_app_pair:
        description: Internal. Digests `{release, venv}` of a release on the host to roll back to; empty uses the source.
        type: dict
        default: {}
      celery_app_later:
        description: Internal. Hosts that are deployed after this one. The error names them if this host fails.
        type: list
        elements: str
        default: []
      celery_app_run:
        description: Internal. ID of one deployment, the same on all its hosts.
        type: str
        default: ""

      # `./inv render` writes the rest of this file from plugins/plugin_utils/schema/.
      ## Releases
      celery_app_install:
        description: >-
          Whether the application is copied, or built as a wheel and installed. `auto` builds a wheel of what can only be imported when it is installed,
          and copies the rest.
        type: str
        choices: [auto, copy, wheel]
        default: auto
      celery_app_exclude:
        description: 'Patterns of files that are not deployed. They are like those of .gitignore: `[fixtures/, "*.mp4"]`.'
        type: list
        elements: str
        default: []
      celery_app_keep_releases:
        description: How many releases each host keeps. The one in use counts. `./inv rollback` can return to them.
        type: int
        default: 3
      celery_app_deploy_deadline:
        description: >-
          Internal. How many seconds `deploy` gives a new worker to start. If the worker does not consume its queues by then, `deploy` rolls back.
        type: int
        default: 60
      celery_app_smoke_tasks:
        description: >-
          Internal. Your own tasks that `deploy` and `smoke` send as a test, and that must succeed. Example: `[{name: shop.tasks.check_database}]`.
          The default `timeout` is 30 seconds. Arguments are no place for secrets.
        type: list
        elements: dict
        default: []
      celery_app_build_commands:
        description: >-
          Commands that build each new release on each host. The release can still be written then: `[python manage.py compilemessages]`.
        type: list
        elements: raw
        default: []
      celery_app_collectstatic:
        description: Whether a Django project's static files are collected. That runs after the build commands, and needs a STATIC_ROOT.
        type: bool
        default: true
      celery_app_keep_failed_in_deploy:
        description: 'Internal. With `false`, the same as `stack_keep_failed_arguments: false`.'
        type: bool
        default: true

      ## Python and packages
      celery_app_constraints:
        description: Constraints files for the requirements, like those of `pip install -c`. Paths begin at the application's folder.
        type: list
        elements: str
        default: []
      celery_app_groups:
        description: 'Additional dependency groups to install. Example: `[server]`.'
        type: list
        elements: str
        default: []
      celery_app_extras:
        description: 'Extras of your package to install. Example: `[postgres]`.'
        type: list
        elements: str
        default: []
      celery_app_python_mirror:
        description: >-
          A mirror from which uv downloads Python if a host lacks the right version. It may also be a list of downloads that ends in `.json`.
        type: str
        no_log: true
        default: ""
      celery_app_packages:
        description: 'Operating system packages that the application needs. Example: `[libmagic1]`.'
        type: list
        elements: str
        default: []

      ## Account and directories
      celery_app_user_groups:
        description: Further Unix groups of the application's account. They must exist. Not used on macOS or in containers.
        type: list
        elements: str
        default: []
      celery_app_public:
        description: >-
          Files and folders of a release that other accounts, such as a web server's, can read. Django's STATIC_ROOT is readable anyway. Examples: `[public]`,
          or `[.]` for all.
        type: list
        elements: str
        default: []

      ## Task logs and outcomes
      celery_app_task_outcomes:
        description: >-
          Whether workers record task outcomes. They count in Redis how tasks end and how long they wait and run. `deploy`, `tasks --failed`, `status`
          and the alerts know of failed tasks only by this record.
        type: bool
        default: true
      celery_app_keep_failed_arguments:
        description: >-
          Whether failed and killed tasks are saved with their arguments, so that you can resend them. They stay in Redis for eight days, for `./inv
          tasks --failed --again`.
        type: bool
        default: true
