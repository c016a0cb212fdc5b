"""The commands, for `./inv`, for `rabbitry` and for a tasks.py of your own.

The first line of a text is the command's line in `--help`. What a command does, its options and their help
are in the function of its name in rabbitry/commands.
"""

from __future__ import annotations

from rabbitry.cli.command import Command

SETUP = "rabbitry.commands.setup"
DAILY = "rabbitry.commands.daily"
DIAGNOSIS = "rabbitry.commands.diagnosis"
SERVERS = "rabbitry.commands.servers"

up = Command(
    "up",
    """Install or update the stack, and check it with real tasks.

    It makes the hosts or containers match your inventory and variables. Running it again changes nothing.
    """,
    SETUP,
)
init = Command(
    "init",
    """Write Rabbitry's settings for this project.

    With --env, it also creates an environment for your servers. In a folder that contains no Celery
    project, it creates an inventory in which a team can describe its stacks.

        ./inv init --env prod --host deploy@web1.example.org
    """,
    SETUP,
)
new = Command(
    "new",
    """Read a project and write an inventory for it.

    For example:

        ./inv new app shop --source ~/shop
    """,
    SETUP,
)
smoke = Command(
    "smoke",
    """Run some twenty checks, real tasks among them.

    The exit code is 0 when all checks pass.
    """,
    SETUP,
)
down = Command("down", "Stop all services, and keep their data. `up` starts them again.", SETUP)
destroy = Command(
    "destroy",
    """Remove the stack, or one of its projects.

    It asks for confirmation, and keeps the files that your applications have written.
    """,
    SETUP,
)
describe = Command(
    "describe",
    """List the services, and the Celery settings that Rabbitry changes.

    It also saves a description of the stack in .state, for other commands to read.
    """,
    SETUP,
)
images = Command(
    "images",
    """Build the containers' images without a registry.

    The images are built from Debian packages.
    """,
    SETUP,
)

dev = Command(
    "dev",
    """Run your project, and restart it whenever you save a file.

    Workers, beat and your web server run in the foreground, under your own account. In a project's folder
    you need no other command first: `dev` uses the RabbitMQ and Redis that answer at the project's addresses,
    and installs only what is missing.
    """,
    DAILY,
)
env = Command(
    "env",
    """Print environment variables that connect a shell to the stack.

    For example:

        eval "$(./inv env)"
    """,
    DAILY,
)
call = Command(
    "call",
    """Send one task, and print its result or its traceback.

    The task is sent with your application's own routes and serializer. If you give no task name, `call`
    lists the tasks with their signatures.

        ./inv call shop.tasks.add 2 3
    """,
    DAILY,
)
schedule = Command("schedule", "List the periodic tasks with their last and next runs.", DAILY)
run = Command(
    "run",
    """Run a one-off command with the deployed code.

    The command runs on a host, under the application's account. For example:

        ./inv run -- python manage.py shell
    """,
    DAILY,
)
deploy = Command(
    "deploy",
    """Deploy new code without losing a task.

    If tasks clearly fail or hang with the new code, `deploy` rolls back to the previous release.
    """,
    DAILY,
)
rollback = Command("rollback", "Go back to the previous release.", DAILY)
restart = Command("restart", "Restart one or all services, and check that tasks run.", DAILY)

status = Command("status", "Show problems, tasks, queues and services.", DIAGNOSIS)
tasks = Command(
    "tasks",
    """Find running, waiting, finished or failed tasks.

    Give a task's ID, or part of its name. If you give neither, it lists the tasks that the workers are
    running or have reserved.
    """,
    DIAGNOSIS,
)
dead_letters = Command(
    "dead_letters",
    """List, resend or delete tasks that workers refused.

    Such tasks are called dead letters. Tasks that expired in their queue are dead letters too.
    """,
    DIAGNOSIS,
)
logs = Command("logs", "Print the logs of all services, or of one.", DIAGNOSIS)
watch = Command("watch", "Show what the alerting service sees, and the alerts it has sent.", DIAGNOSIS)
doctor = Command(
    "doctor",
    """Check for known problems, and show how to fix them.

    It examines every host, and changes nothing.
    """,
    DIAGNOSIS,
)
explain = Command(
    "explain",
    """Explain an error message or a log, and how to fix the error.

    Pass the message or the name of a log file, or pipe the text to standard input.

        ./inv explain "ACCESS_REFUSED - Login was refused"
    """,
    DIAGNOSIS,
)
fix = Command(
    "fix",
    """Fix a problem that `doctor` has found.

    It shows what it is going to do before it changes anything. `fix permissions` restores the owners and
    modes of the stack's files.
    """,
    DIAGNOSIS,
)

backup = Command(
    "backup",
    """Back up the stack, or list its backups.

    A backup contains RabbitMQ's definitions, the data in Redis, the files that your applications have
    written, the inventory and the passwords.
    """,
    SERVERS,
)
restore = Command(
    "restore",
    """Restore a backup, on hosts or in containers.

    If the stack's inventory and passwords are missing on this machine, they are restored first.
    """,
    SERVERS,
)
secrets = Command(
    "secrets",
    """Print one password, or list the names of all passwords.

    For example:

        ./inv secrets app
    """,
    SERVERS,
)
certificates = Command(
    "certificates",
    """Show the TLS certificates with their issuers and expiry dates.

    The exit code is 0 if no certificate has a problem.
    """,
    SERVERS,
)
topology = Command(
    "topology",
    """Create missing virtual hosts, users and queues in RabbitMQ.

    It also creates missing exchanges, bindings and policies. It does not restart any service.
    """,
    SERVERS,
)
nodes = Command("nodes", "Show the RabbitMQ nodes, and the queues that each one leads.", SERVERS)
maintenance = Command("maintenance", "Take a host out of service, or bring it back.", SERVERS)
reboot = Command("reboot", "Reboot all hosts in turn, without losing a task.", SERVERS)
rebuild = Command(
    "rebuild",
    """Upgrade RabbitMQ when the new version cannot open the old data.

    It exports RabbitMQ's definitions, and waits until the workers have emptied the queues. It then moves
    the old data aside, installs the new RabbitMQ, and imports the definitions.
    """,
    SERVERS,
)
reset = Command(
    "reset",
    """Delete everything in RabbitMQ, including all messages.

    It asks for confirmation. Afterwards it recreates the users, queues and other objects that your
    inventory defines.
    """,
    SERVERS,
)
