"""What each kind of stack cannot do, and why: the one table for commands, preflight and the checks."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Literal

Kind = Literal["hosts", "containers", "Redis as broker", "managed broker", "servers only", "found servers"]
Ability = Literal[
    "servers",
    "stack",
    "deployed code",
    "one-off commands",
    "releases",
    "mounted code",
    "fixes",
    "watcher",
    "maintenance",
    "backups on hosts",
    "package upgrades",
    "rebuild",
    "drain",
    "reset",
    "nodes",
    "objects",
    "accounts",
    "dead letters",
]


@dataclass(frozen=True)
class Refusal:
    """Why a kind of stack lacks an ability; rabbitry/stack/abilities.py fills in the {fields}."""

    reason: str
    hint: str = "./inv status"
    may_mean_another_stack: bool = False


_NO_RELEASE = "`{command}` needs a release, but {apps} is not deployed"
_NO_STACK = Refusal(
    "`{app}` uses existing servers that `dev` found, but `{command}` needs a stack that Rabbitry has set up",
    "./inv init && ./inv up",
)
REFUSALS: Mapping[Kind, Mapping[Ability, Refusal]] = {
    "hosts": {"mounted code": Refusal("workers on hosts run a deployed release", "./inv dev")},
    "containers": {
        "releases": Refusal(
            "the stack `{env}` runs in containers, which have no releases: `up` builds an image from the "
            "current source and replaces the containers",
            "./inv up   # to go back, restore the old source first",
        ),
        "fixes": Refusal("`fix` works on hosts only: in containers `up` fixes problems", "./inv up"),
        "watcher": Refusal("containers have no watcher", "./inv doctor"),
        "maintenance": Refusal(
            "a stack in containers has no host to take out", "./inv down   # `./inv up` starts it again"
        ),
        "backups on hosts": Refusal("containers keep no backups", "./inv backup --list"),
        "package upgrades": Refusal(
            "`--upgrade` is for packages of hosts, not for images", "./inv up --on hosts --upgrade"
        ),
        "rebuild": Refusal(
            "`rebuild` is for brokers on hosts; in containers restore a backup to a new stack",
            "./inv backup && ./inv destroy && ./inv up --on compose && ./inv restore",
        ),
        "drain": Refusal("`--drain` is for a stack on hosts", "./inv down"),
    },
    "Redis as broker": {
        "objects": Refusal(
            "Redis carries the tasks, and has no virtual hosts, accounts, exchanges or policies"
        ),
        "reset": Refusal("Redis carries the tasks, and has no objects to declare again"),
        "dead letters": Refusal("Redis carries the tasks, and keeps none that a worker refused for good"),
        "nodes": Refusal("Redis carries the tasks, and there is no cluster of brokers"),
    },
    "managed broker": {
        "accounts": Refusal("the broker is managed, so its operator sets virtual hosts, accounts and limits"),
        "drain": Refusal("the broker is managed, and does not report the tasks that workers still hold"),
        "reset": Refusal("the broker is managed, and Rabbitry empties nothing in it"),
        "nodes": Refusal("the broker is managed, so its operator adds and removes nodes"),
    },
    "servers only": {
        "deployed code": Refusal(
            _NO_RELEASE, "{up}   # runs it as in production", may_mean_another_stack=True
        ),
        "one-off commands": Refusal(
            _NO_RELEASE,
            'eval "$(./inv env)"   # then type your command without `run`',
            may_mean_another_stack=True,
        ),
        "dead letters": Refusal(
            "`{app}` is not deployed: it declares its own queues, which keep no dead letters"
        ),
    },
    "found servers": {"stack": _NO_STACK, "deployed code": _NO_STACK, "one-off commands": _NO_STACK},
}


def refusal(kinds: Iterable[Kind], ability: Ability) -> Refusal | None:
    """Return the refusal of the first of these kinds that lacks the ability; None if all have it."""
    return next((REFUSALS[kind][ability] for kind in kinds if ability in REFUSALS[kind]), None)


def place_kind(runs_on: str) -> Kind:
    """The kind of a stack by its `stack_runs_on`."""
    return "containers" if runs_on == "compose" else "hosts"


def broker_kinds(*, is_redis: bool, is_managed: bool) -> list[Kind]:
    """The kinds of a stack by its broker; none for a RabbitMQ of its own."""
    kinds: dict[Kind, bool] = {"Redis as broker": is_redis, "managed broker": is_managed}
    return [kind for kind, applies in kinds.items() if applies]
