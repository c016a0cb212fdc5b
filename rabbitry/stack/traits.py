"""What a command declares about itself in rabbitry/tasks.py. The guards decide by this, never by a name."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.stack.abilities import Ability

Change = Literal["", "services", "brokers", "releases", "everything"]
# With one of these options no command changes anything.
SHOWING = ("check", "plan", "list")


class Traits(NamedTuple):
    """What a command does and needs. The defaults are those of a command that looks at a running stack."""

    word: str = ""
    """The option whose value may stand without the option's name."""
    repeated: tuple[str, ...] = ()
    """The options that may be given several times."""
    needs: Ability = "stack"
    """What the stack must have before the command begins. It requires anything else by itself."""
    changes: Change = ""
    """What it changes on the hosts. A host that is left out misses nothing of a change to `services`."""
    changes_with: tuple[str, ...] = ()
    """The options without which it changes nothing, if it has such."""
    applies_variables: bool | tuple[str, ...] = False
    """Whether, or with which options, it always writes the inventory's variables to the hosts."""
    hosts: Literal["present", "none", "in service", "most", "any", "all"] = "present"
    """Which hosts it needs. With `most` and `any` it has the option `--without`."""
    projects: Literal["one", "one or all", "adds", "removes"] = "one"
    """What it does with the projects that share a stack. With `one or all` it has the option `--all`."""
    writes_model: bool = False
    """Whether it begins with the inventory, so that a new clone need not fetch the model first."""
    checks_roster: bool = False
    """Whether it warns of hosts that are behind or have left, as does each command that a host can miss."""
    may_hint_servers: bool = False
    """Whether a hint may repeat it for the servers, if this machine has no stack. It must be harmless."""
    found_servers: Literal["known", "awaits", "finds"] = "known"
    """Whether it needs the addresses of found servers, waits until `dev` knows them, or finds them."""
    first: str = ""
    """A function of its module that runs before an environment is chosen, and ends the command with True."""

    @property
    def may_stop_or_delete(self) -> bool:
        """Whether it may stop services or delete something, so that no guess may suggest it."""
        return self.changes in ("services", "brokers")


# By the commands' names, for a name that comes as data: from a command line, a hint or the roster.
DECLARED: dict[str, Traits] = {}


def declared(name: str) -> Traits:
    return DECLARED.get(name.replace("-", "_"), Traits())


class Invocation(NamedTuple):
    """A command with the options that it was given. Its `name` is for messages and records."""

    name: str
    traits: Traits
    options: Mapping[str, Any]

    def has(self, options: Iterable[str]) -> bool:
        return any(map(self.options.get, options))

    @property
    def changes(self) -> Change:
        """What it changes with these options. Where releases are meant, `--json` is a form of `--list`."""
        showing = (*SHOWING, "as_json") if self.traits.changes == "releases" else SHOWING
        is_asked = self.has(self.traits.changes_with) or not self.traits.changes_with
        return self.traits.changes if is_asked and not self.has(showing) else ""

    @property
    def applies_variables(self) -> bool:
        when = self.traits.applies_variables
        return bool(self.changes) and (when if isinstance(when, bool) else self.has(when))
