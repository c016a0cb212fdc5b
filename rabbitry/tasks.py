"""The verbs, for `./inv`, for `rabbitry` and for a tasks.py of your own.

What a verb does, its options and their help are in the function of its name in rabbitry/commands.
"""

from __future__ import annotations

from rabbitry.cli import Command

SETUP = "rabbitry.commands.setup"
DAILY = "rabbitry.commands.daily"
DIAGNOSIS = "rabbitry.commands.diagnosis"
SERVERS = "rabbitry.commands.servers"

up = Command(
    "up",
    "Bring hosts or containers to what the inventory says, and prove the stack by tasks that run.",
    SETUP,
)
smoke = Command(
    "smoke",
    "Check the stack by real tasks, one line for each check; the exit code is 0 when all of them pass.",
    SETUP,
)
down = Command("down", "Stop all services; data stays, and `up` starts them again.", SETUP)
destroy = Command(
    "destroy",
    "Remove what `up` installed, or one of several projects, after a question; applications' data is kept.",
    SETUP,
)
init = Command(
    "init",
    "Add the project of this folder to this machine's stack; in another folder, write a team's inventory.",
    SETUP,
)
new = Command("new", "Look at a project and write an inventory for it: ./inv new app NAME", SETUP)
describe = Command(
    "describe",
    "List the services of each host by the inventory, and write the stack's model for the other verbs.",
    SETUP,
)
images = Command(
    "images",
    "Build the images of the stack in containers from Debian's packages, for machines without a registry.",
    SETUP,
)

env = Command(
    "env",
    'Print the variables with which your own programs use the stack: eval "$(./inv env [APP])"',
    DAILY,
)
dev = Command(
    "dev",
    "Run workers, beat and programs from your working folder, and again at each save: ./inv dev [APP]",
    DAILY,
)
run = Command(
    "run",
    "Run a command in the release in use, as the application: ./inv run [APP] -- python manage.py shell",
    DAILY,
)
call = Command(
    "call",
    """Send one task as the application would, and print its value: ./inv call shop.tasks.add 2 3

    Without a name, list the tasks with their signatures.
    """,
    DAILY,
)
schedule = Command("schedule", "List beat's entries with their last and next runs, or run one now.", DAILY)
deploy = Command("deploy", "Put new code in use without losing a task: ./inv deploy [APP]", DAILY)
rollback = Command(
    "rollback", "Put the release before the current one in use again: ./inv rollback [APP]", DAILY
)
restart = Command(
    "restart",
    "Restart all services or one, and prove that the stack works again: ./inv restart [SERVICE]",
    DAILY,
)

status = Command("status", "Show services, releases, queues with their consumers, and alarms.", DIAGNOSIS)
tasks = Command(
    "tasks",
    """Find tasks at workers, in queues and among results: ./inv tasks [ID, or a part of the name]

    Without a name, list what workers run and hold.
    """,
    DIAGNOSIS,
)
dead_letters = Command(
    "dead_letters",
    "List tasks that workers refused or never took; show, send or drop some: ./inv dead-letters [ID…]",
    DIAGNOSIS,
)
logs = Command(
    "logs", "Print the last lines of the logs of all services, or of one: ./inv logs [SERVICE]", DIAGNOSIS
)
watch = Command("watch", "Show what the watchers of all hosts see now, and what they have told.", DIAGNOSIS)
doctor = Command(
    "doctor",
    "Look at every host, change nothing, and name each known trouble with the command that mends it.",
    DIAGNOSIS,
)
explain = Command(
    "explain",
    'Say which known trouble prints an error: ./inv explain "TEXT", or a log file, or standard input',
    DIAGNOSIS,
)
fix = Command(
    "fix", "Mend a trouble that `doctor` has named, after showing what that takes: ./inv fix SLUG", DIAGNOSIS
)

backup = Command(
    "backup",
    "Save broker, Redis, the applications' data, the inventory and the passwords; or list the backups.",
    SERVERS,
)
restore = Command(
    "restore",
    """Give a stack what a backup holds, on hosts or in containers: ./inv restore [DIR]

    A machine that knows nothing of the stack gets its inventory and passwords first.
    """,
    SERVERS,
)
secrets = Command(
    "secrets", "Print a password: ./inv secrets app; without a name, list what there is.", SERVERS
)
certificates = Command(
    "certificates",
    "Show each server's certificate: for whom, by whom, until when; the exit code is 0 when all are good.",
    SERVERS,
)
topology = Command(
    "topology",
    "Declare what the broker lacks: virtual hosts, users, exchanges, queues, policies. Nothing restarts.",
    SERVERS,
)
reset = Command(
    "reset",
    "Delete everything in the broker, also messages, after a question, then declare the inventory again.",
    SERVERS,
)
nodes = Command("nodes", "Show the brokers of a cluster, and which queues each of them leads.", SERVERS)
maintenance = Command(
    "maintenance",
    "Take a host out for planned work, or bring it back with `--end`: ./inv maintenance [HOST]",
    SERVERS,
)
reboot = Command("reboot", "Reboot all hosts in turn, without losing a task: ./inv reboot [HOST…]", SERVERS)
rebuild = Command(
    "rebuild",
    """Replace the brokers by new ones, for a release of RabbitMQ that cannot open the old data.

    The definitions are exported and imported again, workers empty the queues, and the old data is kept aside.
    """,
    SERVERS,
)
