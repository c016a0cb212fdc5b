"""Turns `stack_default_logins` on or off, asks whether to, and names it where such a login was refused."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import pairwise

from ansible_collections.rabbitry.stack.plugins.module_utils.stack.default_logins import GUEST

from rabbitry import report
from rabbitry.errors import Fault, StackError, editing
from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.variable_files import group_file

VARIABLE = "stack_default_logins"
WHO = (
    "The default logins are Redis without a password, and `guest` on `/` in RabbitMQ. They let in every "
    "account of this machine, which can then read and change the keys of all projects in Redis."
)
ON = "on: `guest`, and Redis without a password; `./inv up --no-default-logins` turns them off"
FOR_TUTORIALS = "Code from tutorials logs in as `guest`, which works after `./inv up --default-logins`."
# RabbitMQ's line about a wrong login.
REFUSED_USER = re.compile(r"login refused: user '(.*?)' - invalid credentials")
# {what a client prints when its login is refused: what that means}. pika's error has no text when its
# next try, at ::1, finds no server.
REFUSALS = {
    re.compile(r"NOAUTH|Authentication required|HELLO must be called with the client already auth"): (
        "Redis has refused a client without a password"
    ),
    re.compile(r"Login was refused|login refused: user .guest. -|AMQPConnectionError(\(\)|\s*$)", re.M): (
        "RabbitMQ has refused a login, as it does that of `guest`"
    ),
}


def are_possible(stack: Stack) -> bool:
    """Whether the stack may have the default logins (`guest`, and Redis without a password): it has one host,
    no managed server, and Redis on loopback. Preflight has the whole rule.
    """
    return len(stack.hosts) == 1 and not stack.managed and stack.endpoints.redis.is_loopback


def may_help(stack: Stack) -> bool:
    """Whether the default logins are off, and could be turned on."""
    return not stack.default_logins and are_possible(stack)


def refusal(stack: Stack, text: str, command: str) -> Fault | None:
    """Return a fault that suggests `--default-logins` if a client's output `text` shows that a default login
    was refused; else None. `command` is `dev` or `up`, for the hint.
    """
    meaning = next((meaning for shown, meaning in REFUSALS.items() if shown.search(text)), "")
    if not meaning or not may_help(stack):
        return None
    hint = f"./inv {command} --default-logins   # lets in every account of this machine"
    return Fault(f"{meaning}: `{VARIABLE}` is off", hint)


def refused_guest(stack: Stack, log: Iterable[str]) -> list[Fault]:
    """A warning if RabbitMQ's recent `log` shows that a program has tried to log in as `guest`.

    `smoke` tries that too, directly after a wrong password of an application's user; that does not count.
    """
    users = [found[1] for found in map(REFUSED_USER.search, log) if found]
    own = {app.account.username for app in stack.apps}
    is_seen = any(user == GUEST and before not in own for before, user in pairwise(["", *users]))
    if not is_seen or stack.default_logins:
        return []
    way = "./inv up --default-logins   # lets in every account of this machine"
    if not (are_possible(stack) and stack.is_local):
        way = "./inv env   # prints the addresses that the program needs"
    return [Fault("in the last hour a program has tried to log in as `guest`, which this stack lacks", way)]


@contextmanager
def explain_refusals(environment: Environment) -> Iterator[None]:
    """Add a hint about `--default-logins` to a StackError of the block that shows a refused default login."""
    try:
        yield
    except StackError as error:
        text = "\n".join(line for fault in error.faults for line in (fault.message, *fault.log))
        stack = Stack.saved(environment.stack)
        fault = refusal(stack, text, "up") if stack else None
        if not fault:
            raise
        raise error.with_faults([*error.faults, fault]) from error


def offer(environment: Environment, reason: str) -> bool:
    """Ask at a terminal whether to turn the default logins on, and return the answer. After a no, the user is
    not asked again for this project.
    """
    declined = environment.state / "client" / environment.app() / "default-logins-declined"
    if declined.exists() or not report.can_confirm():
        return False
    report.note(f"{reason}\n{WHO}")
    if report.confirm("Turn the default logins on?"):
        return True
    declined.parent.parent.mkdir(mode=0o700, exist_ok=True)
    declined.parent.mkdir(mode=0o700, exist_ok=True)
    declined.touch()
    return False


@contextmanager
def write_variable(environment: Environment, is_on: bool | None) -> Iterator[None]:
    """Write `stack_default_logins` into the environment's group_vars before the block runs a playbook; with
    `is_on` None the file is left alone.

    If that run fails before it has described the stack with this value, the file is as before.
    """
    if is_on is None:
        yield
        return
    path = group_file(environment.inventory, environment.name, VARIABLE, "default_logins.yml")
    line = f"{VARIABLE}: {str(is_on).lower()}"
    text = user_files.text_to_rewrite(path, f"the line `{line}`")
    before = path.read_bytes() if path.exists() else None
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        user_files.write(path, _with_line(text, line).encode())
    except OSError as error:
        hint = f"{editing(path, VARIABLE)}   # {line}"
        if isinstance(error, PermissionError):
            refused = shlex.quote(str(next(one for one in (path, *path.parents) if one.exists())))
            hint = f"sudo chown $(id -un) {refused} && chmod u+w {refused}"
        raise StackError(f"`{path}` cannot be written: {error.strerror}", hint) from error
    try:
        yield
    except BaseException:
        if not environment.stack.exists() or Stack.load(environment.stack).default_logins != is_on:
            path.unlink() if before is None else user_files.write(path, before)
        raise


def _with_line(text: str, line: str) -> str:
    """The YAML or JSON `text`, in which `line` sets the variable."""
    import yaml

    with suppress(yaml.YAMLError):  # the run names that fault
        if isinstance(top := yaml.compose(text), yaml.MappingNode):
            # A file in JSON stays valid JSON.
            line = line.replace(VARIABLE, f'"{VARIABLE}"') if top.flow_style else line
            for key, value in reversed(top.value):
                if key.value == VARIABLE and value.end_mark.index > key.end_mark.index:  # no alias
                    return text[: key.start_mark.index] + line + text[value.end_mark.index :]
            if top.flow_style:
                at = text.index("{", top.start_mark.index) + 1
                return f"{text[:at]}{line}{', ' if top.value else ''}{text[at:]}"
            at, indent = top.end_mark.index, " " * top.start_mark.column
            return f"{text[:at].rstrip()}\n{indent}{line}\n{text[at:]}"
    return f"{text.rstrip()}\n{line}\n".lstrip()
