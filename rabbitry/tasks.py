"""The commands, for `./inv`, for `rabbitry` and for a tasks.py of your own.

The first line of a text is the command's line in `--help`. The traits say which guards it passes. What a
command does, its options and their help are in the function of its name in rabbitry/commands.
"""

from __future__ import annotations

from rabbitry.cli.command import Command
from rabbitry.stack.traits import Traits

RELEASES = Traits(word="app", needs="deployed code", changes="releases", hosts="most")

up = Command(
    "setup.up",
    """Install or update the stack, and check it with real tasks.

    It makes the hosts or containers match your inventory and variables. Running it again changes nothing.
    """,
    Traits(changes="everything", applies_variables=True, hosts="most", projects="adds", writes_model=True),
)
init = Command(
    "setup.init",
    """Write Rabbitry's settings for this project.

    With --env, it also creates an environment for your servers. In a folder that contains no Celery
    project, it creates an inventory in which a team can describe its stacks.

        ./inv init --env prod --host deploy@web1.example.org
    """,
    Traits(repeated=("host",)),
)
new = Command(
    "setup.new",
    """Read a project and write an inventory for it.

    For example:

        ./inv new app shop --source ~/shop
    """,
    Traits(word="what"),
)
smoke = Command(
    "setup.smoke",
    """Run some twenty checks, real tasks among them.

    The exit code is 0 when all checks pass.
    """,
    Traits(needs="deployed code", hosts="in service", projects="one or all", checks_roster=True),
)
down = Command(
    "setup.down",
    "Stop all services, and keep their data. `up` starts them again.",
    Traits(changes="services", hosts="any", projects="one or all"),
)
destroy = Command(
    "setup.destroy",
    """Remove the stack, or one of its projects.

    It asks for confirmation, and keeps the files that your applications have written.
    """,
    Traits(word="app", needs="servers", changes="services", hosts="any", projects="removes"),
)
describe = Command(
    "setup.describe",
    """List the services, and the Celery settings that Rabbitry changes.

    It also saves a description of the stack in .state, for other commands to read.
    """,
    Traits(writes_model=True, may_hint_servers=True),
)
images = Command(
    "setup.images",
    """Build the containers' images without a registry.

    The images are built from Debian packages.
    """,
)

dev = Command(
    "daily.dev",
    """Run your project, and restart it whenever you save a file.

    Workers, beat and your web server run in the foreground, under your own account. In a project's folder
    you need no other command first: `dev` uses the RabbitMQ and Redis that answer at the project's addresses,
    and installs only what is missing.
    """,
    Traits(word="app", needs="servers", projects="adds", found_servers="finds"),
)
env = Command(
    "daily.env",
    """Print environment variables that connect a shell to the stack.

    For example:

        eval "$(./inv env)"
    """,
    Traits(word="app", needs="servers", hosts="none"),
)
call = Command(
    "daily.call",
    """Send one task, and print its result or its traceback.

    The task is sent with your application's own routes and serializer. If you give no task name, `call`
    lists the tasks with their signatures.

        ./inv call shop.tasks.add 2 3
    """,
    Traits(word="task", needs="servers", found_servers="awaits"),
)
schedule = Command(
    "daily.schedule", "List the periodic tasks with their last and next runs.", Traits(needs="servers")
)
run = Command(
    "daily.run",
    """Run a one-off command with the deployed code.

    The command runs on a host, under the application's account. For example:

        ./inv run -- python manage.py shell
    """,
    Traits(word="app", needs="one-off commands"),
)
deploy = Command(
    "daily.deploy",
    """Deploy new code without losing a task.

    If tasks clearly fail or hang with the new code, `deploy` rolls back to the previous release.
    """,
    RELEASES._replace(applies_variables=True, may_hint_servers=True),
)
rollback = Command("daily.rollback", "Go back to the previous release.", RELEASES)
restart = Command(
    "daily.restart",
    "Restart one or all services, and check that tasks run.",
    Traits(word="service", changes="services", hosts="most", projects="one or all"),
)

status = Command(
    "diagnosis.status",
    "Show problems, tasks, queues and services.",
    Traits(needs="servers", projects="one or all", checks_roster=True, may_hint_servers=True),
)
tasks = Command(
    "diagnosis.tasks",
    """Find running, waiting, finished or failed tasks.

    Give a task's ID, or part of its name. If you give neither, it lists the tasks that the workers are
    running or have reserved.
    """,
    Traits(word="name", needs="servers", projects="one or all"),
)
dead_letters = Command(
    "diagnosis.dead_letters",
    """List, resend or delete tasks that workers refused.

    Such tasks are called dead letters. Tasks that expired in their queue are dead letters too.
    """,
    Traits(word="id"),
)
logs = Command(
    "diagnosis.logs",
    "Print the logs of all services, or of one.",
    Traits(word="service", projects="one or all", may_hint_servers=True),
)
watch = Command("diagnosis.watch", "Show what the watcher sees, and the alerts it has sent.")
doctor = Command(
    "diagnosis.doctor",
    """Check for known problems, and show how to fix them.

    It examines every host, and changes nothing.
    """,
    Traits(word="slug", needs="servers", projects="one or all", checks_roster=True, may_hint_servers=True),
)
explain = Command(
    "diagnosis.explain",
    """Explain an error message or a log, and how to fix the error.

    Pass the message or the name of a log file, or pipe the text to standard input.

        ./inv explain "ACCESS_REFUSED - Login was refused"
    """,
    Traits(word="text"),
)
fix = Command(
    "diagnosis.fix",
    """Fix a problem that `doctor` has found.

    It shows what it is going to do before it changes anything. `fix permissions` restores the owners and
    modes of the stack's files.
    """,
    Traits(word="name", changes="services"),
)

backup = Command(
    "servers.backup",
    """Back up the stack, or list its backups.

    A backup contains RabbitMQ's definitions, the data in Redis, the files that your applications have
    written, the inventory and the passwords.
    """,
)
restore = Command(
    "servers.restore",
    """Restore a backup, on hosts or in containers.

    If the stack's inventory and passwords are missing on this machine, they are restored first.
    """,
    Traits(word="source", changes="services", hosts="all", projects="one or all", first="on_new_controller"),
)
secrets = Command(
    "servers.secrets",
    """Print one password, or list the names of all passwords.

    For example:

        ./inv secrets app
    """,
    Traits(word="name", projects="one or all"),
)
certificates = Command(
    "servers.certificates",
    """Show the TLS certificates with their issuers and expiry dates.

    The exit code is 0 if no certificate has a problem.
    """,
    Traits(changes="services", changes_with=("renew", "new_ca"), applies_variables=True, hosts="all"),
)
topology = Command(
    "servers.topology",
    """Create missing virtual hosts, users and queues in RabbitMQ.

    It also creates missing exchanges, bindings and policies. It does not restart any service.
    """,
    Traits(changes="brokers", applies_variables=True, hosts="most"),
)
nodes = Command(
    "servers.nodes",
    "Show the RabbitMQ nodes, and the queues that each one leads.",
    Traits(
        changes="services",
        changes_with=("remove", "replace", "recover"),
        applies_variables=("replace",),
        checks_roster=True,
    ),
)
maintenance = Command(
    "servers.maintenance",
    "Take a host out of service, or bring it back.",
    Traits(word="host", changes="services"),
)
reboot = Command(
    "servers.reboot",
    "Reboot all hosts in turn, without losing a task.",
    Traits(word="hosts", changes="services"),
)
rebuild = Command(
    "servers.rebuild",
    """Upgrade RabbitMQ when the new version cannot open the old data.

    It exports RabbitMQ's definitions, and waits until the workers have emptied the queues. It then moves
    the old data aside, installs the new RabbitMQ, and imports the definitions.
    """,
    Traits(changes="services", applies_variables=True, hosts="all"),
)
reset = Command(
    "servers.reset",
    """Delete everything in RabbitMQ, including all messages.

    It asks for confirmation. Afterwards it recreates the users, queues and other objects that your
    inventory defines.
    """,
    Traits(changes="services", applies_variables=True, hosts="all", projects="one or all"),
)
