"""The messages about settings of an application that Celery ignores or refuses."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..messages.phrases import some

# How to make the application's own result backend count.
RESULTS = (
    "write `stack_app_results: settings` in your group_vars, or `results: settings` in an entry of "
    "`stack_apps`"
)

Setting = Mapping[str, str]


def name_with_location(setting: Setting) -> str:
    """A Celery setting's name for a message, with its file and line if they are known."""
    where = setting.get("where", "")
    return f"`{setting['name']}` ({where})" if where else f"`{setting['name']}`"


def describe_renaming(setting: Setting) -> str:
    """A phrase that gives a Celery setting's old name, its file and line, and its new name."""
    return f"{name_with_location(setting)} is `{setting['new']}`"


def message_start(setting: Setting, module: str) -> str:
    """The beginning of a message about a setting without effect."""
    return f"the setting {name_with_location(setting)} of `{module}` has no effect"


def notes(module: str, ignored: Sequence[Setting]) -> list[dict[str, str]]:
    """{"message", "hint"} for each setting of the application `module` that has no effect.

    All settings with an unexpected prefix share one message.
    """
    notes = []
    for setting in ignored:
        if setting["why"] == "shadowed":
            message = (
                f"{message_start(setting, module)}: `{setting['new']}` is also set, and takes precedence"
            )
            hint = (
                f"move the value of `{setting['name']}` to `{setting['new']}`, and delete `{setting['name']}`"
            )
            notes.append({"message": message, "hint": hint})
        elif setting["why"] == "misspelt":
            message = f"{message_start(setting, module)}: Celery has no setting of that name"
            notes.append({"message": message, "hint": f"rename it to `{setting['new']}`"})
        elif setting["why"] == "environment":
            message = f"{message_start(setting, module)}: CELERY_RESULT_BACKEND in the environment wins"
            notes.append({"message": message, "hint": RESULTS})
    prefixed = [setting for setting in ignored if setting["why"] == "namespace"]
    if prefixed:
        listed = some(map(describe_renaming, prefixed), 3)
        message = f"settings of `{module}` have no effect, as it reads only names without a prefix: {listed}"
        hint = 'app.config_from_object("django.conf:settings", namespace="CELERY")'
        notes.append({"message": message, "hint": hint})
    return notes


def refusal(module: str, old: Sequence[Setting]) -> tuple[str, str]:
    """The message and hint for an application `module` that mixes old and new names of Celery settings, which
    Celery refuses; `old` are its settings with old names.
    """
    listed = ", ".join(map(describe_renaming, old))
    message = f"application module `{module}` mixes old and new names of settings, which Celery refuses"
    files = dict.fromkeys(setting["where"].partition(":")[0] for setting in old if setting.get("where"))
    commands = " && ".join(f"celery upgrade settings {name}" for name in files)
    return (
        f"{message}: {listed}" if listed else message,
        f"rename them in your source, or let Celery do it: {commands}" if commands else "",
    )
