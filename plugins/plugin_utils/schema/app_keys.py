"""An application's keys with their values: those of the only application, and the defaults of an entry."""

from __future__ import annotations

from collections.abc import Mapping
from copy import deepcopy
from typing import cast

from .setting import Change, Setting
from .stack import DECISIONS as DECISIONS
from .stack import STACK
from .stack_types import AppSettings

APP_KEYS = {key: STACK[variable] for key, variable in DECISIONS.items()}


def keys_that_need(change: Change) -> set[str]:
    """Return the keys of an application whose settings declare this kind of change."""
    return {key for key, setting in APP_KEYS.items() if setting.change == change}


def only_app_settings(stack: Mapping[str, object]) -> AppSettings:
    """The settings of the only application, from the checked `stack_*` variables."""
    return cast(AppSettings, {name: stack[variable] for name, variable in DECISIONS.items()})


def entry_defaults(only_app: AppSettings) -> AppSettings:
    """Return the values of the keys that an entry of `stack_apps` leaves out.

    Shared keys have their values from `only_app`, the stack-wide variables.
    """
    shared = {name: only_app.get(name) for name, setting in APP_KEYS.items() if setting.scope == "shared"}
    defaults = {name: _default(setting) for name, setting in APP_KEYS.items()}
    defaults["workers"] = [{"name": "default", "concurrency": 0}]
    return cast(AppSettings, defaults | {name: value for name, value in shared.items() if value is not None})


def _default(setting: Setting) -> object:
    """The value of a key that no variable gives: templates are only for the stack's own application."""
    if setting.is_computed:
        return [] if setting.type == "list" else None
    # A missing number or text of the stack's stays missing, and leaves the matter to the application.
    return None if setting.scope == "shared" and setting.type != "bool" else deepcopy(setting.default)


def variable_for(key: str, application: str, *, is_project: bool = False) -> str:
    """The variable in which the user sets an application's `key`; `application` is "" if it has no name."""
    return f"stack_apps ({application}).{key}" if application and not is_project else DECISIONS[key]
