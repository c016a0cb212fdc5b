"""The command `render`: writes generated pages, such as tables of variables and the index of problems."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields
from itertools import groupby
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.entry import FOLDER, Entry, Problem
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.upgrades import OPENS

from rabbitry import report
from rabbitry.contributing import (
    command_page,
    inventory_variables,
    module_arguments,
    ports,
    role_defaults,
    settings,
)
from rabbitry.contributing.role_defaults import Variable, is_internal, meaning
from rabbitry.doctor.entries import entries
from rabbitry.errors import StackError
from rabbitry.stack.environment import ROOT

START, END = "<!-- spec:start -->", "<!-- spec:end -->"
TABLE, RELEASES = "plugins/plugin_utils/supported.json", "docs/reference/supported-releases.md"
ERLANG = "troubleshooting/rabbitmq/erlang_incompatible/README.md"
STATES = {"expected": "expected to work"}
INTERNAL_NOTE = "Internal variables are at the end of [defaults/main.yml](defaults/main.yml)."
HEAD = "| Variable | Type | Default | What it is |\n| --- | --- | --- | --- |"


def render(check: bool = False, root: Path = ROOT) -> int:
    """Update all generated pages, or list the outdated ones and return 1 if there are any.

    --check, -c: only compare them
    """
    texts = outdated(root)
    for path, text in texts.items():
        if not check:
            path.parent.mkdir(exist_ok=True)
            path.write_text(text, encoding="utf-8")
        report.line(f"{'outdated' if check else 'written'}: {path.relative_to(root)}")
    # Pages, defaults and the roles' table are made from a role's specification.
    if not check and any(path.name == "argument_specs.yml" for path in texts):
        return render(check, root)
    return 1 if check and texts else 0


def outdated(root: Path = ROOT) -> dict[Path, str]:
    """Return the generated pages that are missing or out of date, each with the text that it should have."""
    readmes = sorted(path.parents[1] / "README.md" for path in root.glob("roles/*/meta/argument_specs.yml"))
    wanted = {path: _rendered(path) for path in readmes}
    if (root / FOLDER).is_dir():
        wanted[root / PAGE] = _with_blocks(root / PAGE, index(entries(root)))
        wanted[root / KNOWN] = known_problems(entries(root))
    if (root / TABLE).exists():
        table = json.loads((root / TABLE).read_text(encoding="utf-8"))
        wanted[root / RELEASES] = _with_blocks(root / RELEASES, *releases(table))
        wanted[root / ERLANG] = _with_blocks(root / ERLANG, erlang_versions(table["erlang"]))
    if (root / settings.WIRING).exists():
        for maker in (inventory_variables, command_page):
            wanted[root / maker.PAGE] = _with_blocks(root / maker.PAGE, maker.page())
        wanted |= (
            module_arguments.files(root)
            | settings.files(root)
            | settings.role_specs(root)
            | role_defaults.files(root)
        )
    if (root / ports.PAGE).exists():
        wanted[root / ports.PAGE] = _with_blocks(root / ports.PAGE, ports.table())
    return {
        path: text for path, text in wanted.items() if not path.exists() or path.read_text("utf-8") != text
    }


def block(options: Mapping[str, Variable], examples: str = "") -> str:
    """The table of a role's variables: first those that its `examples` set, and no internal ones."""
    shown = set(re.findall(r"^ *(\w+):", examples, re.M))
    ordered = dict(sorted(options.items(), key=lambda item: item[0] not in shown))
    note = ["", INTERNAL_NOTE] if any(map(is_internal, options.values())) else []
    return "\n".join([HEAD, *_rows(ordered, ""), *note])


def releases(table: Mapping[str, Any]) -> tuple[str, str, str]:
    """Return the supported versions, the pins and RabbitMQ's upgrades; `table` is from supported.json."""
    rows = [f"- **{name}**\n{''.join(_states(known))}" for name, known in table["releases"].items()]
    pins = [
        f"| {pin['what']} | {pin['release']} | {pin['ends']} | {pin.get('kept', '')} |\n"
        for pin in table["pins"]
    ]
    opens = [f"| {series} | {', '.join(older)} |\n" for series, older in OPENS.items()]
    return (
        "".join(rows),
        "| software | version | receives fixes until | why Rabbitry still uses it after that |\n"
        f"| --- | --- | --- | --- |\n{''.join(pins)}",
        f"| RabbitMQ | can open the data of |\n| --- | --- |\n{''.join(opens)}",
    )


def _states(known: list[Mapping[str, str]]) -> Iterator[str]:
    """Yield a line for each range of a software's versions with what is known of it."""
    for row, beyond in zip(known, [*(row["from"] for row in known[1:]), ""], strict=True):
        if row["state"] != "unknown":
            state = STATES.get(row["state"], row["state"])
            yield f"    - {_range(row['from'], beyond)}: {state}{_note(row)}\n"


def erlang_versions(rows: Iterable[Mapping[str, str]]) -> str:
    """Return the Markdown table of the Erlang versions that each RabbitMQ runs on."""
    head = "| RabbitMQ, starting with version | needs at least Erlang | needs an Erlang older than |"
    lines = (f"| {row['rabbitmq']} | {row['oldest']} | {row['beyond']} |" for row in rows)
    return "\n".join([head, "| --- | --- | --- |", *lines])


def _note(row: Mapping[str, str]) -> str:
    """Return the note of a row of supported.json as the rest of a sentence, or "" if the row has none."""
    if not row.get("note"):
        return ""
    return f", because {row['note']}" if row["state"] == "refused" else f", {row['note']}"


def _range(first: str, beyond: str) -> str:
    if not beyond:
        return f"{first} and newer"
    return f"before {beyond}" if first == "0" else f"from {first}, before {beyond}"


def _rendered(readme: Path) -> str:
    name = readme.parent.name
    if not readme.exists() or not {START, END} <= set(readme.read_text(encoding="utf-8").splitlines()):
        raise StackError(
            f"`{readme}` has no lines `{START}` and `{END}`",
            f"printf '# {name}\\n\\n{START}\\n{END}\\n' >{readme}",
        )
    specs = yaml.safe_load((readme.parent / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))
    options = specs["argument_specs"]["main"].get("options", {})
    return _with_blocks(readme, block(options, readme.read_text(encoding="utf-8").partition(START)[0]))


def _with_blocks(page: Path, *texts: str) -> str:
    """Return the content of `page` with one of the `texts` between each pair of the markers START and END."""
    blocks = (f"{START}\n{text.strip()}\n{END}" for text in texts)
    return re.sub(f"{START}.*?{END}", lambda _: next(blocks), page.read_text(encoding="utf-8"), flags=re.S)


def _rows(options: Mapping[str, Variable], above: str) -> list[str]:
    rows = []
    for name, option in options.items():
        if is_internal(option):
            continue
        kind = option.get("type", "str")
        if elements := option.get("elements"):
            kind = f"{kind} of {elements}"
        shown = f"{above}`{name}`"
        cells = (shown, kind, _default(option), meaning(option))
        rows.append("| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |")
        rows += _rows(option.get("options", {}), f"{shown} / ")
    return rows


def _default(option: Variable) -> str:
    if option.get("required"):
        return "required"
    if "default" not in option:
        return ""
    text = (
        yaml.safe_dump(option["default"], default_flow_style=True, width=10_000).removesuffix("...\n").strip()
    )
    return f"`{text}`"


PAGE = f"{FOLDER}/README.md"
# What the checks need of the entries, as Python: hosts have no YAML parser, and get no files but modules.
KNOWN = "plugins/module_utils/checks/known.py"
KNOWN_HEAD = '''"""The known problems, for the checks. Written by `./inv render` from troubleshooting/."""

from .entry import Problem

KNOWN = (
'''
MARKS = {"automatic": "`fix --all`", "asked": "`fix SLUG`", "by hand": "by hand"}


def index(known: Mapping[str, Entry]) -> str:
    """Return a table of known problems for each service, for troubleshooting/README.md."""
    parts = []
    for service, group in groupby(known.values(), key=lambda entry: entry.slug.partition("/")[0]):
        parts.append(f"\n## {service}\n\n| Problem | Fixed by |\n| --- | --- |\n")
        parts += [f"| [{one.title}]({one.slug}/README.md) | {MARKS[one.fix]} |\n" for one in group]
    return "".join(parts)


def known_problems(known: Mapping[str, Entry]) -> str:
    """Return the source of checks/known.py, which lists the known problems for the checks on the hosts."""
    rows = (
        ", ".join(f"{key.name}={getattr(entry, key.name)!r}" for key in fields(Problem))
        for entry in known.values()
    )
    return KNOWN_HEAD + "".join(f"    Problem({row}),\n" for row in rows) + ")\n"
