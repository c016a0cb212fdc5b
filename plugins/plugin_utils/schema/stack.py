"""All settings of a stack in their chapters, and the groups that they refer to."""

from __future__ import annotations

from ...module_utils.stack.groups import PURPOSES
from . import application, broker, environment, servers, watch, workers
from .option import Option, number
from .setting import Chapter, Setting

GROUPS = PURPOSES
# When Rabbitry is installed, the defaults belong to this parent group of the stack's groups.
DEFAULTS_GROUP = "rabbitry_defaults"

# `stack_apps` is added below, since its keys are the other settings.
SEVERAL: dict[str, Setting] = {}
CHAPTERS = (
    Chapter("Environment and containers", environment.ENVIRONMENT),
    Chapter("The broker", servers.BROKER),
    Chapter("Managed servers", servers.MANAGED),
    Chapter("Addresses and ports", servers.ADDRESSES),
    Chapter("Encryption", servers.ENCRYPTION),
    Chapter(
        "Accounts of the broker",
        servers.ACCOUNTS,
        "Passwords are generated once, unless a variable gives them, as from ansible-vault.",
    ),
    Chapter(
        "Objects of the broker",
        broker.OBJECTS,
        "The keys are RabbitMQ's own, and an entry without `vhost` is on `stack_vhost`. `./inv topology "
        "--plan` shows how the broker differs. roles/rabbitmq/README.md has an example of each.",
    ),
    Chapter("Packages of RabbitMQ", servers.PACKAGES),
    Chapter("Several applications", SEVERAL),
    Chapter("The application", application.APPLICATION),
    Chapter("Queues and workers", workers.WORKERS),
    Chapter("Beat and Flower", workers.BEAT),
    Chapter("Alerts and metrics", watch.WATCH),
    Chapter("Backups", watch.BACKUPS),
    Chapter("Shells of users", environment.SHELLS),
    Chapter("Limits of the broker", servers.LIMITS),
    Chapter("Generated files and passwords", environment.GENERATED),
)
STACK = {name: setting for chapter in CHAPTERS for name, setting in chapter.settings.items()}
# The variable of each key of an application.
DECISIONS = {
    name.removeprefix("stack_").removeprefix("app_").removesuffix("_enabled"): name
    for name, setting in STACK.items()
    if setting.scope != "stack"
}

# An application among several: its name, and the decisions of the only one by shorter names.
APP = {
    "name": Option(
        "the application's name, used for its services", form="application", required=True, example="shop"
    ),
    **{key: STACK[variable] for key, variable in DECISIONS.items()},
    "db": number("the application's Redis database number", example=1, minimum=0, maximum=15),
}
STACK["stack_apps"] = SEVERAL["stack_apps"] = Setting(
    "the list of applications, if the stack runs more than one",
    [],
    elements=Option("an application", type="dict", options=APP, example="{name: shop}", shape="AppEntry"),
    more="Each has its own virtual host, account, environment, workers, schedule and Flower: `[{name: "
    "shop, source: /home/me/shop, queues: [default, mails]}]`. The keys of an entry are the "
    "variables of an application without `stack_app_`, `stack_` and `_enabled`. A key that is not"
    " about the code, such as `prefetch`, has the variable's value unless the entry sets it. "
    "`vhost`, `user` and `module` are the entry's name. Each entry gets a free `db` of Redis and a"
    " `flower_port` once, and keeps them wherever it stands in the list.",
)
