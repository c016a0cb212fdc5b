"""A hint is something to paste: it names its file, has its `sudo`, and drops no entry of a user's list."""

from __future__ import annotations

import ast
import functools
import re
from pathlib import Path

import pytest

from rabbitry.errors import editing, paging
from rabbitry.installation import for_this_installation
from rabbitry.stack.variable_files import ADDITION, with_paths
from tests.support.repository import python_files, syntax

OF_ROOT = (
    r"rabbitmqctl|rabbitmq-(?:diagnostics|plugins|queues|upgrade)|supervisorctl|journalctl|chown|sysctl"
    r"|systemctl (?:start|stop|restart|enable|disable|unmask|kill|edit|daemon-reload)"
    r"|(?:apt|dnf) (?:install|remove|upgrade)|apt-get|apt-mark|user(?:add|mod|del)|semanage|restorecon|umount"
)
# {fault: (its pattern, a hint that has it)}
FAULTS = {
    "an editor without a file": (r"\$EDITOR(?: \.|\s*)(?:$|\s+#)", "$EDITOR .   # correct it"),
    "no sudo": (rf"(?:^|&& |; |\| |: )(?:{OF_ROOT}) \S", "sudo apt-get update && systemctl stop redis"),
    "a list without the user's entries": (r"\b(?:stack|celery)_\w+: \[[^]]", "write `stack_users: [X]`"),
}
# Their lists are examples, are for a variable that the user has not set, or begin with the user's entries.
NEW_LISTS = (
    "plugins/module_utils/releases/refusals.py",
    "plugins/plugin_utils/schema/",
    "rabbitry/detect/",
    "rabbitry/commands/diagnosis/watch.py",
)


def strings(node: ast.AST) -> list[str]:
    """The texts in code, with X for each field, and without docstrings."""
    if isinstance(node, ast.JoinedStr):
        return ["".join(str(part.value) if isinstance(part, ast.Constant) else "X" for part in node.values)]
    if isinstance(node, ast.Constant):
        return [node.value] if isinstance(node.value, str) else []
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
        return []
    return [string for child in ast.iter_child_nodes(node) for string in strings(child)]


@functools.cache
def hints() -> list[tuple[str, str]]:
    """(file, text) for each text of one line that users may see; the pages' commands are in known.py."""
    return [
        (str(path), string)
        for path in python_files("rabbitry", "plugins")
        if "contributing" not in path.parts
        for string in strings(syntax(path))
        if "\n" not in string
    ]


@pytest.mark.parametrize("fault", FAULTS)
def test_no_hint_has(fault: str) -> None:
    pattern, example = FAULTS[fault]
    assert re.search(pattern, example) and hints()
    found = [(path, hint) for path, hint in hints() if re.search(pattern, hint) and hint != "$EDITOR "]
    if "list" in fault:
        found = [
            (path, hint)
            for path, hint in found
            if not path.startswith(NEW_LISTS)
            and not ADDITION.search(f"hint: {hint.replace('celery_', 'stack_')}")
        ]
    assert not found, "\n".join(map(str, found))


def test_only_the_report_prints_a_hint_that_may_have_a_remark() -> None:
    found = [
        f"{path}: {string}"
        for path in python_files("rabbitry")
        for string in strings(syntax(path))
        if re.search(r"(?m)hint: (X$|.*   # )", string)
    ]
    assert not found, "use report.hint:\n" + "\n".join(found)


@pytest.mark.parametrize(("key", "line"), [("all", "+1 "), ("workers", "+3 "), ("work", "")])
def test_an_editor_opens_the_line_of_a_key(tmp_path: Path, key: str, line: str) -> None:
    path = tmp_path / "my hosts.yml"
    path.write_text("all:\r\n  # workers:\r\n  workers:\r\n", encoding="utf-8-sig")
    assert editing(path, key) == f"$EDITOR {line}'{path}'"


@pytest.mark.parametrize(("app", "own"), [("shop", "{mode: '0750', path: /srv/a}, "), ("blog", "")])
def test_a_list_in_stack_apps_keeps_the_entries_of_its_app(tmp_path: Path, app: str, own: str) -> None:
    (tmp_path / "group_vars").mkdir()
    apps = "[{name: blog}, {name: shop, directories: [{path: /srv/a, mode: '0750'}]}]"
    (tmp_path / "group_vars/local.yml").write_text(f"stack_apps: {apps}")
    hint = f"hint: stack_apps ({app}).directories: "
    assert with_paths(f"{hint}[/srv/b]", "local", tmp_path / "local.yml", None) == f"{hint}[{own}/srv/b]"


def test_a_log_is_shown_without_less(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    assert paging("up.log") == "more up.log"


@pytest.mark.parametrize("own", ["[libmagic1, gcc]", "\r\n  - libmagic1\r\nsecret: !vault x"])
def test_a_list_keeps_the_users_entries(tmp_path: Path, own: str) -> None:
    settings = tmp_path / "settings.yml"
    settings.write_text(f"stack_app_packages: {own}\n", encoding="utf-8-sig")
    hint = with_paths("hint: stack_app_packages: [gcc, g++]", "local", tmp_path / "local.yml", settings)
    assert hint == "hint: stack_app_packages: [libmagic1, gcc, g++]"


def test_an_editor_is_named_for_who_has_chosen_none(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("EDITOR")
    assert for_this_installation("$EDITOR +3 shop.py") == "vi +3 shop.py"
