"""What an inventory may declare of a broker beyond the application's own queues, as options of the model."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...module_utils.rabbitmq.objects import DIGESTS, HASHING
from .option import Option, list_of
from .setting import Setting

# The kinds of broker.
RABBITMQ, REDIS = "rabbitmq", "redis"
TYPES = ("classic", "quorum", "stream")
# What an export has for a virtual host without a default type.
NO_TYPE = "undefined"
APPLY = ("all", "queues", "exchanges", "classic_queues", "quorum_queues", "streams")

Options = Mapping[str, Option]


def _name(description: str, example: str) -> Option:
    return Option(description, form="broker name", required=True, example=example)


def _regex(description: str) -> Option:
    return Option(description, form="regex", required=True, empty=True, example="^jobs[.]")


def _definition(description: str, options: Options) -> Option:
    return Option(description, type="dict", options=options, shape="Definition")


def _limits(description: str, counted: Mapping[str, str]) -> Option:
    """Return the option for a mapping of RabbitMQ limits; `counted` is {name of a limit: what it counts}.
    An export has -1 for no limit.
    """
    options = {name: Option(what, type="int", minimum=-1, example="100") for name, what in counted.items()}
    return Option(description, type="dict", options=options, as_pairs=True)


# The keys of policies that RabbitMQ takes only as numbers. A lookup gives a text, which is converted.
NUMBERS = {
    name: Option("", type="int", minimum=least, example="1000")
    for least, names in {
        -1: "delivery-limit",
        0: "max-length max-length-bytes message-ttl max-in-memory-length max-in-memory-bytes max-priority",
        1: "expires consumer-timeout target-group-size stream-max-segment-size-bytes",
    }.items()
    for name in names.split()
}
VHOST = {"vhost": Option("the virtual host; left out, stack_vhost", form="broker name")}
ARGUMENTS = {
    "arguments": Option(
        "its arguments, such as x-message-ttl",
        type="dict",
        form="json",
        some_options={f"x-{name}": option for name, option in NUMBERS.items()},
    )
}
LIFETIME = {
    "durable": Option("whether it survives a broker restart", type="bool", example="true"),
    "auto_delete": Option("whether it is deleted when no longer used", type="bool", example="false"),
}
# An export of RabbitMQ lists the permissions apart from their users.
OF_USER = {**VHOST, "user": Option("the user that it is listed under", form="login")}
TOPIC = {
    **OF_USER,
    "exchange": replace(_name("a topic exchange", "tasks"), empty=True),
    "write": _regex("the routing keys to publish by"),
    "read": _regex("the routing keys to bind by"),
}
PERMISSION = {
    **OF_USER,
    "configure": _regex("what may be declared and deleted"),
    "write": _regex("what may be published to"),
    "read": _regex("what may be consumed from"),
}
POLICY = {
    **VHOST,
    "name": _name("the name of the policy", "short"),
    "pattern": _regex("the names that the policy matches"),
    "apply-to": Option("what it concerns", choices=APPLY, example="queues"),
    "priority": Option("the priority; the highest one wins", type="int", example="1"),
    "definition": Option(
        "what it sets",
        type="dict",
        required=True,
        form="json",
        some_options=NUMBERS,
        example="{max-length: 9}",
    ),
}

METADATA = {
    "default_queue_type": Option(
        "the type of queues that are declared without one", choices=(*TYPES, NO_TYPE), example="quorum"
    ),
    "description": Option("what it is for; only a new virtual host gets it", empty=True, lines=True),
    "tags": list_of("its tags; only a new virtual host gets them", Option("a tag", example="production")),
}
VIRTUAL_HOST = {
    "name": _name("its name", "reports"),
    **METADATA,
    "metadata": Option("the same three keys, as an export has them", type="dict", options=METADATA),
    "limits": _limits("its limits", {"max-connections": "connections at once", "max-queues": "queues"}),
}
USER = {
    "name": Option("login name", form="login", required=True, example="shop"),
    "password": Option("the password; left out, a generated one", form="password", secret=True),
    "password_hash": Option("in place of `password`, its hash from an export", empty=True, secret=True),
    "hashing_algorithm": Option("how that hash was made", choices=tuple(DIGESTS), example=HASHING),
    "tags": list_of("management tags", Option("a tag", form="broker name", example="monitoring")),
    "permissions": list_of("what the user may do", _definition("rights in one virtual host", PERMISSION)),
    "topic_permissions": list_of(
        "the routing keys that the user may use", _definition("rights on one exchange", TOPIC)
    ),
    "limits": _limits(
        "the user's limits", {"max-connections": "connections at once", "max-channels": "channels at once"}
    ),
}
EXCHANGE = {
    **VHOST,
    "name": _name("its name", "events"),
    "type": Option("direct, fanout, topic, headers or a plugin's", example="topic"),
    "internal": Option("whether clients may not publish to it", type="bool", example="false"),
    **LIFETIME,
    **ARGUMENTS,
}
QUEUE = {
    **VHOST,
    "name": _name("its name", "events.disk"),
    "type": Option("its type", choices=TYPES, example="quorum"),
    **LIFETIME,
    **ARGUMENTS,
}
BINDING = {
    **VHOST,
    "source": _name("the source exchange", "events"),
    "destination": _name("the destination queue or exchange", "events.disk"),
    "destination_type": Option("what it leads to", choices=("queue", "exchange"), example="queue"),
    "routing_key": Option("its key", empty=True, example='"*.error"'),
    **ARGUMENTS,
}
PARAMETER = {
    **VHOST,
    "component": _name("what it configures", "shovel"),
    "name": _name("its name", "move"),
    "value": Option("what the component takes", type="raw", form="json", required=True),
}


OBJECTS = {
    "stack_vhosts": Setting(
        "additional virtual hosts",
        [],
        elements=_definition("a virtual host", VIRTUAL_HOST),
        example="[{name: reports}]",
    ),
    "stack_users": Setting(
        "additional RabbitMQ users",
        [],
        elements=_definition("a user", USER),
        example="[{name: shop}]",
        more="A user without `password` or `password_hash` gets a generated one: `./inv secrets user/NAME`.",
    ),
    "stack_exchanges": Setting(
        "additional exchanges",
        [],
        elements=_definition("an exchange", EXCHANGE),
        example="[{name: events, type: topic}]",
    ),
    "stack_extra_queues": Setting(
        "additional queues, which the stack's workers do not consume",
        [],
        elements=_definition("a queue", QUEUE),
        example="[{name: events.disk}]",
        more="The application's own are `stack_queues`.",
    ),
    "stack_bindings": Setting(
        "additional bindings",
        [],
        elements=_definition("a binding", BINDING),
        example="[{source: events, destination: events.disk}]",
    ),
    "stack_policies": Setting("additional policies", [], elements=_definition("a policy", POLICY)),
    "stack_operator_policies": Setting(
        "operator policies, which set limits that ordinary policies cannot exceed",
        [],
        elements=_definition("an operator policy", POLICY),
    ),
    "stack_parameters": Setting(
        "RabbitMQ parameters, such as shovels and federation upstreams",
        [],
        elements=_definition("a parameter", PARAMETER),
    ),
    "stack_prune": Setting(
        "whether RabbitMQ objects that are not in the inventory are deleted",
        False,
        more="A queue with messages or consumers stays. Users and permissions that you remove go without it.",
    ),
}
