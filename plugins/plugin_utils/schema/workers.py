"""The settings of an application's queues, workers and other programs."""

from __future__ import annotations

from ...module_utils.checks.limits import KEPT_DEAD_LETTERS
from .option import Option, list_of, number
from .setting import Setting

WEEK = 7 * 24 * 3600
YEAR = 366 * 24 * 3600
POOLS = ("prefork", "solo", "threads", "eventlet", "gevent")
LEVELS = ("DEBUG", "INFO", "WARNING", "ERROR", "CRITICAL")

WORKER = {
    "name": Option(
        "the worker's name, which also appears in the name of its service",
        form="slug",
        required=True,
        example="default",
    ),
    "queues": list_of(
        "the queues to consume; by default, all that are not assigned to another worker",
        Option("the name of a queue", form="queue", example="default"),
    ),
    "concurrency": number(
        "how many tasks the worker runs at the same time; with 0, your Celery settings decide",
        example=2,
        minimum=0,
        maximum=10000,
    ),
    "pool": Option("Celery's worker pool", choices=POOLS, example="prefork"),
    "autoscale": Option(
        'the maximum and minimum number of processes, such as `"8,2"`',
        form="autoscale",
        scalars=True,
        empty=True,
        example='"8,2"',
    ),
    "time_limit": number("seconds after which a task is killed", example=300, minimum=0, maximum=WEEK),
    "soft_time_limit": number(
        "seconds after which a task gets SoftTimeLimitExceeded", example=270, minimum=0, maximum=WEEK
    ),
    "max_tasks_per_child": number(
        "how many tasks a child process runs before it is replaced", example=1000, minimum=0
    ),
    "max_memory_per_child": number(
        "the memory use, in KiB, above which a child process is replaced after its task",
        example=200000,
        minimum=0,
    ),
    "memory_limit": Option(
        "the memory limit for all processes of the worker together, such as `2GB`",
        form="memory limit",
        example="2GB",
    ),
    "log_level": Option("the worker's log level", default="INFO", choices=LEVELS, example="INFO"),
    "quiet": Option("whether the worker omits heartbeats, gossip and mingle", type="bool", example="true"),
    "gossip": Option("whether it hears other workers", type="bool", example="true"),
    "arguments": list_of(
        "further arguments of `celery worker`, each one word; no shell reads them",
        Option("an argument", scalars=True, empty=True, example="--prefetch-multiplier=1"),
    ),
    "unit_options": Option(
        "further lines of the worker's systemd unit, by section; refused on a host without systemd",
        type="dict",
        shape="dict[str, list[str]]",
        example="{Service: [Nice=5]}",
    ),
}

PROGRAM = {
    "name": Option(
        "the program's name, which also appears in the name of its service",
        form="slug",
        required=True,
        example="web",
    ),
    "command": Option(
        "the command to run in the release; `$PORT` is the program's port",
        type="raw",
        form="command",
        shape="Command",
        required=True,
        example="gunicorn shop.wsgi --workers 2",
    ),
    "port": number("the port that the program listens on", example=8000, minimum=1024, maximum=65535),
    "socket": Option("whether the program listens on a Unix socket, not a port", type="bool", example="true"),
    "health": Option(
        "the URL path that the health check requests; it must answer with status 200",
        form="page",
        example="/healthz",
    ),
    "domain": Option(
        "the host name that the health check sends in its request", form="address", example="shop.example.org"
    ),
    "replicas": number(
        "how many instances run on each host; they use consecutive ports", default=1, example=2, maximum=32
    ),
    "memory_limit": Option(
        "the memory limit for each instance of the program", form="memory limit", example="2GB"
    ),
    "hosts": Option(
        "hosts or groups that run the program",
        type="list",
        elements=Option("a host or a group", example="web1"),
        example="[web1]",
    ),
    "environment": Option(
        "environment variables that only this program gets", type="dict", shape="Environment"
    ),
}

WORKERS = {
    "stack_queue_type": Setting(
        "the type of the queues; by default as your code declares them, or quorum in a cluster",
        "{{ {'5.7': 'quorum', '5.6': 'classic'}[stack_celery_set] | default('') | rabbitry.stack.unasked }}",
        choices=("quorum", "classic"),
        empty=True,
        example="quorum",
        scope="shared",
    ),
    "stack_quorum_group_size": Setting(
        "how many brokers have a copy of each quorum queue",
        0,
        minimum=0,
        maximum=9,
        example="3",
        more="0 means three, and five from five brokers on.",
    ),
    "stack_exchange": Setting(
        "the stack's topic exchange, after which the queue of dead letters is named. Tasks go through it "
        "with quorum queues or `stack_settings`, and otherwise keep Celery's own exchange",
        "tasks",
        form="queue",
        scope="shared",
    ),
    "stack_dead_letter_limit": Setting(
        "how many dead letters RabbitMQ keeps",
        f"{{{{ {KEPT_DEAD_LETTERS} | rabbitry.stack.unasked }}}}",
        type="int",
        minimum=1,
        maximum=10**9,
        example=str(KEPT_DEAD_LETTERS),
        more="The limit is for each application; beyond it the oldest are deleted. A stack that was set up"
        " without a limit keeps all until you set one.",
    ),
    "stack_queues": Setting(
        "the application's queues; if empty, Rabbitry finds them in your code",
        "{{ ['default', 'math'] if stack_app_source == '' else [] }}",
        elements=Option("the name of a queue", form="queue", example="default"),
        scope="app",
    ),
    "stack_workers": Setting(
        "the workers and their queues",
        [
            {
                "name": "default",
                "queues": "{{ stack_queues }}",
                "concurrency": "{{ 2 if stack_app_source == '' else 0 }}",
            }
        ],
        elements=Option(
            "a worker",
            type="dict",
            options=WORKER,
            shape="Worker",
            example="{name: default, queues: [default]}",
        ),
        scope="app",
        more="A worker without `queues` consumes all queues that no other worker names.",
    ),
    "stack_programs": Setting(
        "additional services that run your code, such as a web server",
        [],
        elements=Option(
            "a program",
            type="dict",
            options=PROGRAM,
            shape="Program",
            example="{name: web, command: gunicorn shop.wsgi, port: 8000}",
        ),
        scope="app",
        more="They run on the hosts of `workers`, or of a group `programs`: `{name: web, command: gunicorn"
        " shop.wsgi, port: 8000, health: /healthz, replicas: 2}`.",
    ),
    "stack_prefetch": Setting(
        "how many tasks each worker process reserves", 4, minimum=1, maximum=65535, scope="shared"
    ),
    "stack_acknowledge": Setting(
        "whether an interrupted task is lost (early) or runs again (late); a new stack uses `early`",
        "",
        choices=("early", "late"),
        example="early",
        scope="shared",
        more="With `late` a task may run twice. The application's own `task_acks_late` wins. Empty: as "
        "`stack_app_defaults` has it.",
    ),
    "stack_task_records": Setting(
        "where workers record each task: `flower`, `log`, both or neither",
        ["flower", "log"],
        elements=Option("where workers record each task", choices=("flower", "log"), example="flower"),
        scope="shared",
        more="That slows very short tasks. Without `flower`, Flower shows workers and queues but no tasks."
        " Without `log`, no line says that a task was received, has succeeded or is retried; "
        "unexpected failures and your own lines stay.",
    ),
    "stack_task_outcomes": Setting(
        "whether workers record task outcomes",
        True,
        scope="shared",
        in_role="public",
        more="They count in Redis how tasks end and how long they wait and run. `deploy`, `tasks "
        "--failed`, `status` and the alerts know of failed tasks only by this record.",
    ),
    "stack_keep_failed_arguments": Setting(
        "whether failed and killed tasks are saved with their arguments, so that you can resend them",
        True,
        example="false",
        scope="shared",
        in_role="public",
        more="They stay in Redis for eight days, for `./inv tasks --failed --again`.",
    ),
    "stack_keep_failed_in_deploy": Setting(
        "with `false`, the same as `stack_keep_failed_arguments: false`",
        True,
        example="false",
        scope="shared",
        in_role="internal",
    ),
    "stack_longest_task": Setting(
        "how many seconds a shutdown or `down` waits for running tasks; if you set a value other than 0, "
        "it is also the time limit of tasks that have none",
        "{{ 300 | rabbitry.stack.unasked }}",
        type="int",
        minimum=0,
        maximum=WEEK,
        example="300",
        scope="shared",
        more="The worker waits longer if the application has a longer time limit.",
    ),
    "stack_longest_countdown": Setting(
        "your longest countdown in seconds; rarely needed",
        3600,
        minimum=0,
        maximum=YEAR,
        scope="shared",
        more="An `eta` counts too. RabbitMQ needs the number with `stack_app_defaults: stack`. On Redis it"
        " lengthens the visibility timeout, which only workers without Rabbitry's patches need.",
    ),
}

BEAT = {
    "stack_beat_enabled": Setting("whether beat runs", True, scope="shared"),
    "stack_flower_enabled": Setting("whether Flower runs", True, scope="shared"),
    "stack_flower_url_prefix": Setting(
        "the URL path under which your reverse proxy serves Flower",
        "",
        form="url path",
        example="/flower",
        scope="app",
        more="Example: `/flower`.",
    ),
}
