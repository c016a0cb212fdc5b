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
OTHER_SYSTEMS = """## Python

In a clone of Rabbitry's repository, `./inv` uses `python3` if its version is supported. Otherwise it looks
for a supported `python3.N` on `PATH`, in `/opt/homebrew/bin` and in `~/.local/bin`.

On each host, Ansible first looks for a supported `python3.N`, unless you name an interpreter in
`ansible_python_interpreter`. If no supported Python is found, the error message says how to install one.

## Derived systems and WSL

Rabbitry treats a distribution that is derived from Debian, Ubuntu, RHEL or Fedora like its base system,
which it reads from `ID_LIKE` in `/etc/os-release`. For example, it treats Linux Mint 22 like Ubuntu 24.04.
Amazon Linux 2023 is checked like RHEL 9, but gets RHEL 10's package names. None of them is tested.

Under WSL, the entry for the installed Linux distribution applies. WSL shuts down soon after you close its
last terminal, which also stops the workers, beat, alerts and daily backups.
"""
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
        wanted[root / PAGE] = index(entries(root))
        wanted[root / KNOWN] = known_problems(entries(root))
    if (root / TABLE).exists():
        table = json.loads((root / TABLE).read_text(encoding="utf-8"))
        wanted[root / RELEASES] = releases(table)
        wanted[root / ERLANG] = _with_block(root / ERLANG, erlang_versions(table["erlang"]))
    if (root / settings.WIRING).exists():
        wanted[root / inventory_variables.PAGE] = inventory_variables.page()
        wanted[root / command_page.PAGE] = command_page.page()
        wanted |= (
            module_arguments.files(root)
            | settings.files(root)
            | settings.role_specs(root)
            | role_defaults.files(root)
        )
    if (root / ports.PAGE).exists():
        wanted[root / ports.PAGE] = _with_block(root / ports.PAGE, ports.table())
    return {
        path: text for path, text in wanted.items() if not path.exists() or path.read_text("utf-8") != text
    }


def block(options: Mapping[str, Variable], examples: str = "") -> str:
    """The table of a role's variables: first those that its `examples` set, and no internal ones."""
    shown = set(re.findall(r"^ *(\w+):", examples, re.M))
    ordered = dict(sorted(options.items(), key=lambda item: item[0] not in shown))
    note = ["", INTERNAL_NOTE] if any(map(is_internal, options.values())) else []
    return "\n".join([HEAD, *_rows(ordered, ""), *note])


def releases(table: Mapping[str, Any]) -> str:
    """Return the Markdown page of supported software releases; `table` is the content of supported.json."""
    rows = [f"- **{name}**\n{''.join(_states(known))}" for name, known in table["releases"].items()]
    pins = [
        f"| {pin['what']} | {pin['release']} | {pin['ends']} | {pin.get('kept', '')} |\n"
        for pin in table["pins"]
    ]
    opens = [f"| {series} | {', '.join(older)} |\n" for series, older in OPENS.items()]
    return (
        f"# Supported versions\n\n<!-- Written by `./inv render` from {TABLE}; edit that. -->\n\n"
        "`up` accepts newer versions than the listed ones, except where the list says otherwise. For an "
        "operating system, RabbitMQ or Redis, it then prints a note. It refuses Celery before 5.2, and "
        "unrelated systems, such as Arch, openSUSE and Alpine.\n\n"
        f"## Linux distributions, macOS and servers\n\n{''.join(rows)}\n"
        f"{OTHER_SYSTEMS}\n"
        "## Pinned versions\n\nRabbitry pins the following versions. `doctor` warns you if you use one "
        "that no longer receives bug fixes. Packages from your Linux distribution are not listed, because "
        "the distribution maintains them.\n\n"
        "| software | version | receives fixes until | why Rabbitry still uses it after that |\n"
        f"| --- | --- | --- | --- |\n{''.join(pins)}\n"
        "## Erlang versions\n\n"
        f"Each version of RabbitMQ runs only on [certain versions of Erlang](../../{ERLANG}#why).\n\n"
        "## RabbitMQ upgrades\n\nA new RabbitMQ can open the data files of only some older versions. "
        "For any upgrade that is not in this table, use `rabbitry rebuild`."
        f"\n\n| RabbitMQ | can open the data of |\n| --- | --- |\n{''.join(opens)}"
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
    return _with_block(readme, block(options, readme.read_text(encoding="utf-8").partition(START)[0]))


def _with_block(page: Path, text: str) -> str:
    """Return the content of `page` with `text` in place of what is between the markers START and END."""
    before, _, rest = page.read_text(encoding="utf-8").partition(START)
    return f"{before}{START}\n{text}\n{END}{rest.partition(END)[2]}"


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
INDEX_HEAD = """# Known problems

<!-- Written by `./inv render` from the pages below; edit those. -->

- `rabbitry doctor --env ENV` checks every host, changes nothing, and names each problem with its fix.
- `rabbitry explain "<pasted error>"` finds the page by what was printed, also in a file or on stdin.
- `rabbitry help --env ENV SLUG` prints a page with the commands and files of that environment.
- `rabbitry fix --env ENV SLUG` does what the page's section *Fix* says; with `--all`, all that is safe.

Replace `ENV` with the environment that has the problem, such as `prod`; for your own machine, leave
`--env ENV` out. A command that is copied unchanged is refused. Type `rabbitry` in your project's folder, and
the lines below `# on the host` on the host that has the problem. `shop` stands for your application.
`rabbitry describe --env ENV` lists your stack's services, whose names may differ from the examples.
[Variables](../docs/reference/variables.md) explains `.rabbitry/settings.yml` and the environment's file.
"""
MARKS = {"automatic": "`fix --all`", "asked": "`fix SLUG`", "by hand": "by hand"}


def index(known: Mapping[str, Entry]) -> str:
    """Return the text of troubleshooting/README.md: a table of known problems for each service."""
    parts = [INDEX_HEAD]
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
