"""The verb `init`: sets up a team's own folder with inventory and variables, which releases never change."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from pathlib import Path

from rabbitry import report
from rabbitry.commands.setup.new import files
from rabbitry.errors import StackError
from rabbitry.installation import DEFAULTS, IS_INSTALLED, MARK, PRODUCT, version
from rabbitry.stack.clone import DECISIONS, changed_variables, check, copy
from rabbitry.stack.environment import DEFAULT

HEAD = """\
# Variables for all environments of this team; those for one environment go into group_vars/NAME.yml.
# A line that begins with `# stack_` shows the default: remove `# ` and write your own value.
"""
IGNORED = """\
# Generated: passwords, logs, backups
/.state/
"""


def init(from_: str = "", root: Path | None = None) -> None:
    """Write the files that do not exist yet.

    --from: also copy inventory, variables, passwords and backups from this clone of Rabbitry
    """
    if not IS_INSTALLED:
        raise StackError("the checkout has its inventory already", "./inv new app shop")
    root = root or Path.cwd()
    rows, written = [], dict(texts())
    if from_:
        source = Path(from_).expanduser().resolve()
        check(source)
        if (root / DECISIONS).exists():
            raise StackError(f"`{DECISIONS}` exists already and is not overwritten", f"mv {DECISIONS} ~")
        rows += [("copied", str(path)) for path in copy(source, root)]
        if kept := changed_variables(source):
            written[DECISIONS] += "\n# Decided in the clone.\n" + "\n".join(kept.values())
            rows.append(("decided", ", ".join(kept)))
    for path, text in written.items():
        target = root / path
        exists = target.exists() or target.is_symlink()
        if not exists:
            try:
                target.parent.mkdir(parents=True, exist_ok=True)
                target.write_text(text, encoding="utf-8")
            except OSError as error:
                message = f"`{target}` cannot be written: {error.strerror}"
                raise StackError(message, f"ls -ld {shlex.quote(str(target.parent))}") from error
        rows.append(("exists" if exists else "wrote", str(path)))
    report.table([*rows, ("defaults", f"{PRODUCT / DECISIONS} lists all variables"), ("next", "./inv up")])


def texts() -> Mapping[Path, str]:
    """{path: text} of a team's folder, for a stack on this machine with the default variables."""
    hosts, shown = files("app", DEFAULT).values()
    # Leave out the first lines, which are about one environment, and use the default names in RabbitMQ.
    decisions = shown.partition("\n\n")[2].replace(f": {DEFAULT}\n", ": app\n")
    hosts = hosts.replace(f" --env {DEFAULT}", "").replace(f"group_vars/{DEFAULT}.yml", "group_vars/all")
    return {
        MARK: f'{DEFAULTS.read_text(encoding="utf-8")}requires: "{_series(version())}"\n',
        Path("inventory") / f"{DEFAULT}.yml": hosts,
        DECISIONS: f"{HEAD}\n{decisions}".replace("\nstack_", "\n# stack_"),
        Path(".gitignore"): IGNORED,
    }


def _series(release: str) -> str:
    """The compatible versions: those with the same major number, before 1.0 with the same minor number."""
    major, minor = (int(number) for number in release.split(".")[:2])
    return f">={major}.{minor},<{f'0.{minor + 1}' if major == 0 else major + 1}"
