"""Prepares the file for the secrets of a project's environment, which git takes only once it is encrypted."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ansible_collections.rabbitry.stack.plugins.module_utils.stack.projects import SECRET_ENVIRONMENT

from rabbitry.ansible.inventory_files import secrets_path
from rabbitry.installation import for_this_installation
from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.variable_files import from_here

if TYPE_CHECKING:
    from rabbitry.detect.values import Entry

DATABASE = "stack_app_database_url"
# The first line, by which the file is known while it has no secret yet.
MARK = "# Secrets. Git leaves this file out until it is encrypted."
HEAD = f"""\
{MARK}
# Remove the `#` before each name, and write its value. They count for the environment {{env}}.
# To share them with colleagues and CI, encrypt the file: docs/tls.md
"""
EXAMPLE = "USER:PASSWORD@HOST/NAME"


def prepare(
    environment: Environment, entries: Sequence[Entry], scheme: str, address: str
) -> Iterator[tuple[str, str]]:
    """Write the file unless it exists, and yield the rows (label, text) that ask for its values.

    `entries` are the secret environment variables, and `scheme` is that of a database, whose `address` the
    user may have given. Raises OSError.
    """
    # Every command imports this module, and only `init` may pay for these.
    from rabbitry.detect.decisions import entry_line
    from rabbitry.detect.summary import questions
    from rabbitry.detect.yaml_text import scalar

    path, shown = secrets_path(environment), from_here(secrets_path(environment))
    if path.exists() or path.is_symlink():
        yield "exists", shown
    else:
        lines = [f'# {DATABASE}: "{scheme}://{EXAMPLE}"'] if scheme else []
        lines = [f"{DATABASE}: {scalar(address)}"] if address else lines
        lines += [f"{SECRET_ENVIRONMENT}:"] if entries else []
        lines += [textwrap.indent(entry_line(entry), "  " if entry.is_live else "  # ") for entry in entries]
        path.parent.mkdir(mode=0o700, exist_ok=True)
        path.touch(mode=0o600)
        head = for_this_installation(HEAD.format(env=environment.name))
        user_files.write(path, "\n".join([head, *lines, ""]).encode())
        yield "wrote", f"{shown}, for secrets: git leaves it out until you encrypt it (docs/tls.md)"
    if scheme and not address:
        yield "edit", f"{shown}: the address in {DATABASE} (docs/database.md)"
    yield from (("edit", f"{shown}: {what}") for what in questions(entries))
