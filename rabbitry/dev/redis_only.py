"""The line in the machine's inventory by which its stack has no RabbitMQ until a project needs one."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.variable_files import group_file

LINE = "stack_broker: redis  # until `up`, or a project that needs RabbitMQ, removes this line\n"


def path(environment: Environment) -> Path:
    """The file with the variables of the machine's own environment."""
    return group_file(environment.inventory, environment.name, "stack_broker")


def is_on(environment: Environment) -> bool:
    return LINE.encode() in (files.read(path(environment)) or b"")


def is_wanted(environment: Environment) -> bool:
    """Whether the settings of the command's project choose the broker themselves."""
    if environment.settings is None:
        return False
    # Every `up` imports this file, and only a project needs the code that examines projects.
    from rabbitry.detect import own_settings

    return "stack_broker" in own_settings.stated(environment.settings)


@contextmanager
def allow_rabbitmq(environment: Environment, *, when: bool) -> Iterator[None]:
    """Remove the line `when` asked to, so that the playbook `site` in the block installs RabbitMQ. If that
    run fails before it has described a stack with RabbitMQ, the line is back.
    """
    if not when:
        yield
        return
    file = path(environment)
    before = file.read_bytes()
    user_files.write(file, before.replace(LINE.encode(), b""))
    try:
        yield
    except BaseException:
        if not ((stack := Stack.saved(environment.stack)) and stack.has_amqp):
            user_files.write(file, before)
        raise
