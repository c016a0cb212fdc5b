"""The settings of an application's source, environment and releases."""

from __future__ import annotations

from .option import Option, number
from .setting import Setting

APPLICATION = {
    "stack_app_source": Setting(
        "the folder, git URL or package of your code; if empty, a sample application runs",
        "",
        secret=True,
        example="../app",
        scope="app",
        change="source",
        more="Examples: a directory of this machine, `git+https://…@ref`, a wheel, `shop==1.4.2`, or "
        "`existing:/srv/shop` on the hosts.",
    ),
    "stack_app_module": Setting(
        "the module that contains the Celery application", "sample", form="module", scope="app"
    ),
    "stack_app_install": Setting(
        "whether the application is copied, or built as a wheel and installed",
        "auto",
        choices=("auto", "copy", "wheel"),
        scope="app",
        change="source",
        more="`auto` builds a wheel of what can only be imported when it is installed, and copies the rest.",
    ),
    "stack_app_requirements": Setting(
        "a requirements file to use instead of the one that Rabbitry finds",
        "",
        type="path",
        example="../app/requirements.txt",
        scope="app",
        change="source",
        more="Rabbitry looks for uv.lock, poetry.lock, pylock.toml, requirements.txt and pyproject.toml.",
    ),
    "stack_app_groups": Setting(
        "additional dependency groups to install",
        [],
        elements=Option("the name of a group", form="group", example="server"),
        scope="app",
        change="source",
        more="Example: `[server]`.",
    ),
    "stack_app_extras": Setting(
        "extras of your package to install",
        [],
        elements=Option("the name of an extra", form="group", example="postgres"),
        scope="app",
        change="source",
        more="Example: `[postgres]`.",
    ),
    "stack_app_venv": Setting(
        "an existing virtualenv on the hosts; if empty, Rabbitry builds one",
        "",
        type="path",
        form="absolute path",
        example="/srv/shop/venv",
        scope="app",
        more="Nothing is installed into it.",
    ),
    "stack_app_python": Setting(
        "the Python version or interpreter path on the hosts; if empty, the project's files decide, or "
        "else the system's Python is used",
        "",
        form="interpreter",
        example='"3.12"',
        scope="shared",
        change="source",
        more='Examples: `/usr/bin/python3.12`, `"3.12"`.',
    ),
    "stack_app_python_mirror": Setting(
        "a mirror from which uv downloads Python if a host lacks the right version",
        "",
        form="mirror",
        secret=True,
        example="https://mirror.example.org/python-build-standalone",
        scope="shared",
        change="deploy",
        more="It may also be a list of downloads that ends in `.json`.",
    ),
    "stack_app_index": Setting(
        "the URL of the Python package index, with any credentials; if empty, each machine uses its own "
        "setting",
        "",
        form="index",
        secret=True,
        example="https://index.example.org/simple",
        scope="shared",
        change="deploy",
    ),
    "stack_app_environment": Setting(
        "environment variables of the application",
        {},
        shape="Environment",
        scope="app",
        more="Each arrives as it is written: 0042, 1.10, no, several lines.",
    ),
    "stack_app_broker_url": Setting(
        "the URL by which the application connects to the broker",
        "{{ '<stack_app_broker_url>' if stack_apps else celery_app_broker_url"
        " | default(wiring_app_roles.celery_app.broker_url) }}",
        secret=True,
    ),
    "stack_app_backend_url": Setting(
        "the URL of the stack's result backend",
        "{{ '<stack_app_backend_url>' if stack_apps else celery_app_result_backend"
        " | default(wiring_app_roles.celery_app.result_backend) }}",
        secret=True,
        more='Both URLs have their passwords, and are for your own variables: `REDIS_URL: "{{ '
        'stack_app_backend_url }}"`.',
    ),
    "stack_app_database_url": Setting(
        "the URL of the application's SQL database",
        "",
        form="database",
        secret=True,
        example="postgresql://shop:PASSWORD@db1/shop",
        scope="app",
        more="The application gets it as DATABASE_URL: `postgresql://shop:PASSWORD@db1/shop`. `up` first "
        "tries it from each host.",
    ),
    "stack_app_packages": Setting(
        "operating system packages that the application needs",
        [],
        elements=Option("the name of a package", form="package", example="libmagic1"),
        scope="app",
        more="Example: `[libmagic1]`.",
    ),
    "stack_app_directories": Setting(
        "directories outside of the release that the application writes to",
        [],
        elements=Option(
            "a directory", type="raw", form="directory", shape="str | Directory", example="/srv/shop/media"
        ),
        scope="app",
        more="They are made for its account: `[/srv/shop/media]`.",
    ),
    "stack_app_writable": Setting(
        "folders inside the project that the application writes to",
        [],
        elements=Option("a folder of the project", form="inner path", example="upload"),
        scope="app",
        change="source",
        more="`up` finds some by itself. They outlive releases: `[upload]`.",
    ),
    "stack_app_public": Setting(
        "files and folders of a release that other accounts, such as a web server's, can read",
        [],
        elements=Option("a path of the project", form="inner path or all", example="public"),
        scope="app",
        change="source",
        more="Django's STATIC_ROOT is readable anyway. Examples: `[public]`, or `[.]` for all.",
    ),
    "stack_app_exclude": Setting(
        "patterns of files that are not deployed",
        [],
        elements=Option("a pattern like those of .gitignore", example='"*.mp4"'),
        scope="app",
        more='They are like those of .gitignore: `[fixtures/, "*.mp4"]`.',
    ),
    "stack_app_keep_releases": Setting(
        "how many releases each host keeps",
        3,
        minimum=2,
        maximum=100,
        scope="shared",
        change="deploy",
        more="The one in use counts. `./inv rollback` can return to them.",
    ),
    "stack_app_deploy_deadline": Setting(
        "how many seconds `deploy` gives a new worker to start",
        60,
        minimum=1,
        maximum=3600,
        scope="shared",
        change="deploy",
        more="If the worker does not consume its queues by then, `deploy` rolls back.",
    ),
    "stack_app_smoke_tasks": Setting(
        "your own tasks that `deploy` and `smoke` send as a test, and that must succeed",
        [],
        elements=Option(
            "a task",
            type="dict",
            options={
                "name": Option("the task's name", required=True, example="shop.tasks.check_database"),
                "args": Option("the task's positional arguments", type="list", empty=True, example="[2, 3]"),
                "kwargs": Option("the task's keyword arguments", type="dict", example="{quick: true}"),
                "queue": Option("the task's queue, if not its usual one", form="queue", example="default"),
                "timeout": number("seconds in which the task must succeed", 30, maximum=3600),
            },
            example="{name: shop.tasks.check_database}",
            shape="SmokeTaskEntry",
        ),
        scope="app",
        change="deploy",
        more="Example: `[{name: shop.tasks.check_database}]`. The default `timeout` is 30 seconds. "
        "Arguments are no place for secrets.",
    ),
    "stack_app_django_settings": Setting(
        "Django's settings module; leave it empty if you do not use Django",
        "",
        form="module name",
        example="shop.settings",
        scope="app",
        more="The project's SECRET_KEY is generated like the passwords.",
    ),
    "stack_app_build_commands": Setting(
        "commands that build each new release on each host",
        [],
        elements=Option(
            "a command",
            type="raw",
            form="command",
            shape="Command",
            example="python manage.py compilemessages",
        ),
        scope="app",
        change="source",
        more="The release can still be written then: `[python manage.py compilemessages]`.",
    ),
    "stack_app_collectstatic": Setting(
        "whether a Django project's static files are collected",
        True,
        scope="app",
        change="source",
        more="That runs after the build commands, and needs a STATIC_ROOT.",
    ),
    "stack_app_release_commands": Setting(
        "commands, such as migrations, that run once before each new release is used",
        "{{ ['python -m django migrate --noinput'] if stack_app_django_settings else [] }}",
        elements=Option(
            "a command",
            type="raw",
            form="command",
            shape="Command",
            example="[python, manage.py, migrate, --noinput]",
        ),
        example="[python manage.py migrate --noinput]",
        scope="app",
        change="source",
        more="They run on one host, as the application's account.",
    ),
    "stack_app_results": Setting(
        "where task results are stored: in the stack's Redis, or where your Celery settings say; `auto` "
        "keeps a backend such as `django-db`",
        "auto",
        choices=("auto", "redis", "settings"),
        example="redis",
        scope="app",
    ),
    "stack_app_defaults": Setting(
        "whose defaults apply to Celery settings that you have not set: Celery's or Rabbitry's; a new "
        "stack uses `celery`",
        "",
        choices=("celery", "stack"),
        example="celery",
        scope="shared",
        more="`stack` gives the queue `default`, quorum queues, time limits and more. Empty: `stack` where"
        " a release up to 1.0 has set the application up.",
    ),
    "stack_app_scheduler": Setting(
        "beat's scheduler, like `celery beat -S`; if empty, your Celery settings decide",
        "",
        form="module",
        example="django_celery_beat.schedulers:DatabaseScheduler",
        scope="app",
    ),
    "stack_home": Setting(
        "where the application is installed; on Linux, the default is /opt/rabbitry",
        "",
        type="path",
        form="absolute path",
        example="/opt/rabbitry",
        more="On macOS it is `$(brew --prefix)/var/rabbitry`.",
    ),
    "stack_celery_set": Setting(
        "which pinned set of Celery packages to use; if empty, the set that fits your lock file",
        "",
        choices=("5.6", "5.7"),
        example='"5.7"',
        scope="shared",
        more='`"5.6"` is for Celery 5.6 and older.',
    ),
}
