argument_specs:
  main:
    short_description: The code, environment and configuration of a Celery application; no process
    options:
      celery_app_name:
        description: Name of the application where a host has several, part of its account, home and files; empty for the only one.
        type: str
        default: ""
      celery_app_user:
        description: Account that the application's programs run as; made when it is not there.
        type: str
        default: celery
      celery_app_group:
        description: That account's group.
        type: str
        default: celery
      celery_app_home:
        description: Directory that everything of the application lies in.
        type: path
        default: /opt/rabbitry
      celery_app_module:
        description: The Celery application, as `celery -A` takes it.
        type: str
        default: "sample"  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_module
      celery_app_source:
        description: >-
          Where the application comes from: a directory or a wheel on the machine that runs Ansible, `git+https://…@ref`,
          a package like `shop==1.4.2`, or `existing:/srv/shop` on the host; empty for the sample application.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_source
      celery_app_set:
        description: The pinned set of Celery packages.
        type: str
        choices: ["5.7", "5.6"]
        default: "5.7"
      celery_app_requirements_file:
        description: >-
          Requirements file with the application's own packages, on the machine that runs Ansible; empty for its uv.lock,
          poetry.lock, requirements.txt or pyproject.toml.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_requirements
      celery_app_venv:
        description: An environment that the host has already, with Celery in it; nothing is installed then.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_venv
      celery_app_python:
        description: >-
          Interpreter on the host, as `/usr/bin/python3.12` or `3.12`, at least Python 3.11; empty for what the project asks
          for, or else the system's. uv downloads a version that the host lacks.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_python
      celery_app_index:
        description: Package index, with its login if it wants one; empty for what pip and uv use by themselves.
        type: str
        default: ""
        no_log: true
      celery_app_cache:
        description: Directory on the machine that runs Ansible for what is fetched and built there.
        type: path
      celery_app_uv:
        description: Internal. The program uv on the host; empty for the one on PATH, or one that is installed into the home.
        type: str
        default: ""
      celery_app_broker_url:
        description: The broker, with user and password (see the filter amqp_url).
        type: str
        default: amqp://127.0.0.1:5672//
      celery_app_result_backend:
        description: Where results are kept (see the filter redis_url).
        type: str
        default: redis://127.0.0.1:6379/0
      celery_app_trusted_ca:
        description: CAs of a broker and backend with TLS, as a PEM text; empty is none.
        type: str
        default: ""
      celery_app_trusted_ca_file:
        description: Path of the trusted CAs on the host, as used in URLs and settings.
        type: str
        default: ""
      celery_app_settings:
        description: >-
          A result of the filter celery_settings, which the application can import as `stack_settings`. With it the application gets
          the stack's defaults in place of Celery's.
        type: dict
        default: {}
      celery_app_own_queues:
        description: Internal. Whether the application names its queues itself, and not `celery_app_settings`; true with Celery's defaults.
        type: bool
      celery_app_defaults:
        description: >-
          What the application gets for settings that it leaves open: `defaults` (`celery` or `stack`; by default as it was set up),
          `acknowledge` (`early` or `late`), `queue_type` and `scheduler`.
        type: dict
        default: {}
      celery_app_task_log:
        description: Whether workers log that a task was received, has succeeded or is retried. They always log unexpected exceptions.
        type: bool
        default: true
      celery_app_consumed:
        description: Internal. Queues that workers consume; when the application sends tasks to another one, a note says so. Empty for no notes.
        type: list
        elements: str
      celery_app_facts:
        description: >-
          Internal. Where the report of the import is saved on the machine that runs Ansible: `directory` and the application's `label`;
          empty for nowhere.
        type: dict
        default: {}
      celery_app_pools:
        description: The pools of workers, `gevent` say; a release that lacks what they need is refused.
        type: list
        elements: str
        default: [prefork]
      celery_app_beat:
        description: Whether a beat runs the application; a release whose scheduler or schedule cannot start is then refused.
        type: bool
        default: false
      celery_app_open_files:
        description: How many files each process of the application may have open, as far as the host allows it.
        type: int
        default: 65536  # `./inv render` copies from plugins/plugin_utils/schema/: stack_open_files
      celery_app_programs:
        description: Internal. Commands of services beside the workers, `gunicorn shop.wsgi` say; a release that lacks their programs is refused.
        type: list
        elements: raw
        default: []
      celery_app_environment:
        description: Further environment variables of the application; any characters may be in their values.
        type: dict
        default: {}
      celery_app_database_url:
        description: Address of the application's database, as DATABASE_URL in its environment; left out when empty.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_database_url
        no_log: true
      celery_app_directories:
        description: >-
          Directories outside of the release that the application writes to, paths or `{path, mode}`; made for its account,
          and kept as long as anything is in them.
        type: list
        elements: raw
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_directories
      celery_app_writable:
        description: Folders of the release that the application writes to; each becomes a link into its data directory.
        type: list
        elements: str
        default: []  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_writable
      celery_app_despite_failures:
        description: Internal. Whether a deployment keeps a release whose tasks fail.
        type: bool
        default: false
      celery_app_pair:
        description: >-
          Internal. A release on the host and its environment, `{release, venv}` by their digests, to be put in use; empty for what the source gives.
        type: dict
        default: {}
      celery_app_later:
        description: Internal. Hosts whose programs are replaced after those of this one; named when this one does not come back.
        type: list
        elements: str
        default: []
      celery_app_run:
        description: Internal. A name by which one deployment is known on all of its hosts.
        type: str
        default: ""
      celery_app_django_settings:
        description: Module of a Django project's settings, which becomes DJANGO_SETTINGS_MODULE; empty for another application.
        type: str
        default: ""  # `./inv render` copies from plugins/plugin_utils/schema/: stack_app_django_settings
      celery_app_secret_key:
        description: What a Django project signs with, as SECRET_KEY in its environment; left out when empty.
        type: str
        default: ""
        no_log: true
      celery_app_results:
        description: >-
          Where the application's results go: to `celery_app_result_backend` whatever its settings say, or where its
          settings say. Those of the stack's own probes always go to that backend.
        type: str
        choices: [redis, settings]
        default: redis
      celery_app_release_commands:
        description: >-
          Commands of the application, lists of words or texts, that run once in each release before it is used, as
          its account.
        type: list
        elements: raw
        default: []
      celery_app_release_seconds:
        description: Seconds after which such a command is killed, and has failed.
        type: int
        default: 1800
      celery_app_release_first:
        description: Whether this host runs these commands; one of the hosts that run the application does.
        type: bool
        default: true
      celery_app_release_shared:
        description: Whether other hosts run the application too; then none uses a release before the commands have run.
        type: bool
        default: false
      celery_app_ca_file:
        description: File on the host with the certificates that package downloads trust; empty for what the system trusts.
        type: str
        default: ""
      # `./inv render` writes the rest of this file from plugins/plugin_utils/schema/.
      celery_app_install:
        description: >-
          Whether the application is copied, or built as a wheel and installed. `auto` builds a wheel of what can only be imported when it is installed,
          and copies the rest.
        type: str
        choices: [auto, copy, wheel]
        default: auto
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
      celery_app_task_outcomes:
        description: >-
          Whether workers record task outcomes. They count in Redis how tasks end and how long they wait and run. `deploy`, `tasks --failed`, `status`
          and the alerts know of failed tasks only by this record.
        type: bool
        default: true
      celery_app_keep_failed_arguments:
        description: >-
          Whether failed tasks are saved with their arguments, so that you can resend them. They stay in Redis for eight days, for `./inv tasks --failed
          --again`.
        type: bool
        default: false
      celery_app_keep_failed_in_deploy:
        description: >-
          Internal. Whether tasks that fail during a deployment are saved, so that you can resend them. If the release is taken back, one command sends
          them again.
        type: bool
        default: true
