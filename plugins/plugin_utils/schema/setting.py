"""Declares a setting: a `stack_*` variable with its type, default, scope and sentence.

`./inv render` writes stack.yml, the types, the roles' table and the manual's page from the declarations.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import KW_ONLY, dataclass
from typing import Any, Literal, NamedTuple

from .option import Option

# `stack`: one value for the stack. `app`: each application has its own. `shared`: so it has, but an entry of
# `stack_apps` that leaves the key out gets the variable's value.
Scope = Literal["stack", "app", "shared"]
# What a changed value needs. `up`: that command. `source`: a new release, which `deploy` builds too.
# `deploy`: nothing, since it only says how releases are deployed.
Change = Literal["up", "source", "deploy"]
# Whether the role celery_app has the setting as `celery_app_KEY`, for users' plays or only for our playbooks.
InRole = Literal["", "public", "internal"]


@dataclass(frozen=True)
class Setting(Option):
    """A `stack_*` variable; its `default` is a value or a template, and `more` continues its description.

    A default that is a value also gives the type and the example, and says whether the value may be empty.
    """

    default: Any
    _: KW_ONLY
    scope: Scope = "stack"
    change: Change = "up"
    in_role: InRole = ""
    more: str = ""

    def __post_init__(self) -> None:
        kind = "list" if self.elements else type(self.default).__name__
        implied = {
            "type": kind if self.type == "str" else self.type,
            "empty": self.empty or kind == "list" or self.default in ("", {}),
            "example": self.example or self._default_example(),
        }
        for name, value in implied.items():
            object.__setattr__(self, name, value)

    @property
    def is_computed(self) -> bool:
        """Whether the default has a template."""
        return "{{" in str(self.default)

    def _default_example(self) -> str:
        if self.elements:
            return f"[{self.elements.example}]" if self.elements.example else ""
        if self.is_computed or self.default == {}:
            return ""
        return str(self.default).lower() if isinstance(self.default, bool) else str(self.default)


class Chapter(NamedTuple):
    """Settings of one subject, by their variables, as stack.yml and the manual group them."""

    title: str
    settings: Mapping[str, Setting]
    introduction: str = ""


def port_setting(description: str, default: int, *, scope: Scope = "stack") -> Setting:
    """Return the setting for a port number."""
    return Setting(description, default, minimum=1, maximum=65535, scope=scope)
