"""Finds the settings of an imported application that Celery ignores or refuses, and their lines."""

from __future__ import annotations

import ast
import difflib
import os
import sys
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

# Settings of Celery's extensions: celery_once reads `ONCE`.
COMPANIONS = {"ONCE"}


def old_names() -> dict[str, str]:
    """{old name of a setting: its new name}, from Celery."""
    from celery.app.defaults import _TO_NEW_KEY

    return dict(_TO_NEW_KEY)


def names_set_by(node: ast.AST) -> list[tuple[Any, int]]:
    """The (name, line number) of each variable, attribute, keyword argument or dictionary key that an AST
    node sets.
    """
    if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
        return [(node.id, node.lineno)]
    if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
        return [(node.attr, node.lineno)]
    if isinstance(node, ast.keyword):
        return [(node.arg, node.value.lineno)]
    if isinstance(node, ast.Dict):
        return [(key.value, key.lineno) for key in node.keys if isinstance(key, ast.Constant)]
    if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Store):
        return [(node.slice.value, node.lineno)] if isinstance(node.slice, ast.Constant) else []
    return []


def find_in_files(names: Collection[str]) -> dict[str, str]:
    """Where these settings are set: {name: "shop/settings.py:12"}, in the application's imported modules."""
    places, folder = {}, os.path.realpath(Path.cwd())
    for module in list(sys.modules.values()):
        path = os.path.realpath(getattr(module, "__file__", None) or "")
        if not path.startswith(folder) or not path.endswith(".py"):
            continue
        try:
            nodes = list(ast.walk(ast.parse(Path(path).read_text(encoding="utf-8"))))
        except (OSError, SyntaxError, ValueError):
            continue
        for node in nodes:
            for name, line in names_set_by(node):
                if name in names:
                    places[name] = f"{os.path.relpath(path, folder)}:{line}"
    return places


def old_settings() -> list[dict[str, str]]:
    """The old names of settings in the application's files: [{"name", "new", "where"}]."""
    old = old_names()
    places = sorted(find_in_files(old).items())
    return [{"name": name, "new": old[name], "where": where} for name, where in places]


def spellings(app: Any, setting: str) -> list[str]:
    """The names by which the application may set a setting: with its namespace, as it is, and old ones."""
    prefix = app.conf.prefix or ""
    full = (prefix + setting).upper() if prefix.isupper() else prefix + setting
    old = [name for name, new in old_names().items() if new == setting]
    return [full, setting, *old, *(["TIME_ZONE"] if setting == "timezone" else [])]


def near_misses(app: Any, names: Collection[object]) -> Iterator[dict[str, str]]:
    """Yield each of `names` that looks like a misspelling of a Celery setting that is still at its default,
    together with the right spelling.
    """
    from celery.app.defaults import DEFAULTS

    prefix, old = app.conf.prefix or "", old_names()
    for name in sorted(map(str, names)):
        is_prefixed = bool(prefix) and name.startswith(prefix)
        bare = name[len(prefix) :].lower() if is_prefixed else name
        if name in old or bare in DEFAULTS or not bare.islower():
            continue
        # A name that is much longer or shorter is another one, perhaps of a later Celery.
        similar = [known for known in DEFAULTS if abs(len(known) - len(bare)) <= 2]
        for new in difflib.get_close_matches(bare, similar, 1, 0.9):
            # Celery reads `CELERY_TIME_ZONE` as Django's `TIME_ZONE` with the namespace.
            if name != f"{prefix}TIME_ZONE" and not differ(app.conf.get(new), DEFAULTS[new]):
                yield {"name": name, "new": spellings(app, new)[0 if is_prefixed else 1], "why": "misspelt"}


def differ(one: Any, other: Any) -> bool:
    try:
        return bool(one != other)
    except Exception:
        return True


def ignored_settings(app: Any) -> list[dict[str, str]]:
    """Find the application's settings that have no effect. Each is {name, where, new, why}, where `new` is
    the name that Celery reads.

    `why` is "shadowed" (the new name is given too, and wins), "namespace" (the application reads its settings
    without this prefix), "environment" (an environment variable wins) or "misspelt".
    """
    from celery.app.defaults import SETTING_KEYS

    app.conf.finalize()
    source, first = app.loader.conf or {}, dict(app.conf.changes)
    names_set, old, prefix = set(source.keys()), old_names(), app.conf.prefix or ""
    ignored = list(near_misses(app, {*names_set, *first}))

    def spelled(new: str) -> list[str]:
        """The names under which Celery looks for a setting, the first one wins."""
        return spellings(app, new)[:2]

    for name in sorted(names_set & set(old)):
        new = old[name]
        if name in spelled(new):
            continue
        winner = next((spelling for spelling in spelled(new) if spelling in names_set), "")
        wins = first[new] if new in first else source[winner] if winner else source[name]
        if differ(source[name], wins):
            ignored.append({"name": name, "new": winner or new, "why": "shadowed"})
    for name in sorted(names_set if not prefix else ()):
        bare = str(name).removeprefix("CELERY_")
        is_setting = bare.lower() in SETTING_KEYS or bare in COMPANIONS
        if bare != name and name.isupper() and is_setting and name not in old:
            new = bare if bare in COMPANIONS else bare.lower()
            if new not in names_set and new not in first:
                ignored.append({"name": name, "new": new, "why": "namespace"})
    variable = os.environ.get("CELERY_RESULT_BACKEND", "")
    names = [*spelled("result_backend"), "CELERY_RESULT_BACKEND"]
    name = next((name for name in names if name in names_set and source[name]), "")
    if variable and name and str(source[name]).partition(":")[0] != variable.partition(":")[0]:
        ignored.append({"name": name, "new": "", "why": "environment"})
    where = find_in_files({setting["name"] for setting in ignored}) if ignored else {}
    return [{**setting, "where": where.get(setting["name"], "")} for setting in ignored]
