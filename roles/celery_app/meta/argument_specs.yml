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
        default: sample
      celery_app_source:
        description: >-
          Where the application comes from: a directory or a wheel on the machine that runs Ansible, `git+https://…@ref`,
          a package like `shop==1.4.2`, or `existing:/srv/shop` on the host; empty for the sample application.
        type: str
        default: ""
      celery_app_install:
        description: >-
          Whether a directory's files are copied, or a wheel is built of them and installed; `auto` builds what is only
          importable when it is installed.
        type: str
        choices: [auto, copy, wheel]
        default: auto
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
        default: ""
      celery_app_groups:
        description: Dependency groups of the application that are installed too.
        type: list
        elements: str
        default: []
      celery_app_extras:
        description: Extras of the application that are installed too.
        type: list
        elements: str
        default: []
      celery_app_venv:
        description: An environment that the host has already, with Celery in it; nothing is installed then.
        type: str
        default: ""
      celery_app_python:
        description: >-
          Interpreter on the host, as `/usr/bin/python3.12` or `3.12`, at least Python 3.11; empty for what the project asks
          for, or else the system's. uv downloads a version that the host lacks.
        type: str
        default: ""
      celery_app_python_mirror:
        description: Mirror from which uv downloads a Python, or a list of downloads that ends in `.json`; empty for uv's own.
        type: str
        default: ""
        no_log: true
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
      celery_app_task_outcomes:
        description: Whether workers count in Redis how tasks end and how long they wait and run, and keep the latest exceptions.
        type: bool
        default: true
      celery_app_keep_failed_arguments:
        description: Whether workers also keep the messages of failed tasks there, with their arguments, to be sent again.
        type: bool
        default: false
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
        default: 65536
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
        default: ""
        no_log: true
      celery_app_packages:
        description: Packages of the host's system that the application needs.
        type: list
        elements: str
        default: []
      celery_app_directories:
        description: >-
          Directories outside of the release that the application writes to, paths or `{path, mode}`; made for its account,
          and kept as long as anything is in them.
        type: list
        elements: raw
        default: []
      celery_app_writable:
        description: Folders of the release that the application writes to; each becomes a link into its data directory.
        type: list
        elements: str
        default: []
      celery_app_public:
        description: Files and folders of the release that other accounts can read, besides Django's STATIC_ROOT; `.` is all of it.
        type: list
        elements: str
        default: []
      celery_app_exclude:
        description: Files of a directory or repository that are not deployed, as .gitignore patterns.
        type: list
        elements: str
        default: []
      celery_app_keep_releases:
        description: Releases that stay on the host, with the one in use; at least 2, to have one to go back to.
        type: int
        default: 3
      celery_app_deploy_deadline:
        description: Internal. Seconds from its start in which a worker of a new release must consume its queues.
        type: int
        default: 60
      celery_app_smoke_tasks:
        description: Internal. Tasks that must succeed in a new release, each `{name, args, kwargs, queue, timeout}`; only `name` is required.
        type: list
        elements: dict
        default: []
      celery_app_keep_failed_in_deploy:
        description: Internal. Whether workers keep the messages of the tasks that fail under a release on trial; only with `celery_app_run`.
        type: bool
        default: true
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
        default: ""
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
      celery_app_build_commands:
        description: Commands that run in each new release on each host while it can be written, as the application's account.
        type: list
        elements: raw
        default: []
      celery_app_collectstatic:
        description: Whether `collectstatic` runs after these commands, for a Django project with a STATIC_ROOT.
        type: bool
        default: true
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
