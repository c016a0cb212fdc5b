"""Names all environment variables that an application's import lacks, where it stops at the first."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

from ...services.environment_file import environment_file
from ..error import DeploymentError
from ..failure import variables_hint
from ..shapes import Account

Result = TypeVar("Result")
# A variable that is read without a default and used at once: `os.environ.get("HOSTS").split()`.
READ = re.compile(r"""(?:environ\.get|getenv)\(\s*["'](\w+)["']\s*\)""")
# A project's own words for it. The name may be that of a setting, so only a trial shows what it is.
SAID = re.compile(r"not (?:set|provided|defined|configured|be empty)|required|missing|must be", re.IGNORECASE)
CAPITALS = re.compile(r"\b[A-Z][A-Z0-9]*_[A-Z0-9_]+\b")
MOST = 60
# (pattern of a name, a value that settings take for it); the first that matches counts. No server has such
# an address, so the application reaches none.
PLACEHOLDERS = (
    (r"(DATABASE|DB|POSTGRES|SQLALCHEMY).*(URL|URI|DSN)", "postgresql://none:none@missing.invalid/none"),
    (r"(REDIS|CACHE|BROKER|BACKEND).*(URL|URI|DSN)", "redis://missing.invalid/0"),
    (r"(EMAIL|SMTP).*URL", "smtp://missing.invalid"),
    (r"DSN$", "https://none@missing.invalid/1"),
    (r"UR[LI]S?$|ORIGINS?$|ENDPOINT$", "https://missing.invalid"),
    (r"HOSTS?$|DOMAIN$|SERVER$", "missing.invalid"),
    (r"EMAIL$", "none@missing.invalid"),
    (r"LEVEL$", "INFO"),
    (r"ZONE$|^TZ$", "UTC"),
    (r"SECRET|KEY$", "0" * 43 + "="),
    (r"", "0"),
)


class MissingVariablesError(DeploymentError):
    """An import has failed for lack of environment variables."""


def import_naming_missing_variables(
    try_import: Callable[[str], Result], file: str, account: Account
) -> Result:
    """Call `try_import`, which imports the application as `account`, with the environment file `file`, and
    return its result. If variables are missing, raise an error that names all of them, not just the first.

    Where that fails for a missing variable, it is repeated with a placeholder for each one found so far.
    Then MissingVariablesError names them all.
    """
    try:
        return try_import(file)
    except DeploymentError as error:
        first, names = error, _missing(error)
        if not names:
            raise
    given = Path(file).read_bytes() if file else b""
    stopped, last, before = "", first.cause, 0
    with tempfile.NamedTemporaryFile(prefix="rabbitry-") as trial:
        os.fchown(trial.fileno(), account.get("user", -1), -1)
        while len(names) < MOST:
            # Through the open file: root may not open another account's file in /tmp again.
            trial.seek(0)
            trial.truncate()
            trial.write(given + environment_file({name: _placeholder(name) for name in names}).encode())
            trial.flush()
            try:
                try_import(trial.name)
                break
            except DeploymentError as error:
                more = [name for name in _missing(error) if name not in names]
                is_same = error.cause == last and "NoneType" not in last
                if not more:
                    # Placeholders that change nothing are for no variables.
                    names = names[:before] if is_same else names
                    stopped = f"; with placeholder values it fails with: {error.cause or error}"
                    break
                last, before = error.cause, len(names)
                names += more
    if not names:
        raise first
    listed = ", ".join(f"`{name}`" for name in names)
    lacks = f"; it needs the variable{'s' if len(names) > 1 else ''} {listed}"
    lacks = "" if all(name in first.cause for name in names) else lacks
    raise MissingVariablesError(
        f"{first.message}{lacks}{stopped}", variables_hint(names), first.log
    ) from first


def _missing(error: DeploymentError) -> list[str]:
    if error.variables:
        return list(error.variables)
    # The last lines of code in the traceback.
    code = "\n".join([line for line in error.log if line.startswith("    ") and line.strip(" ~^")][-1:])
    if "NoneType" in error.cause:
        return READ.findall(code)[:1]
    return CAPITALS.findall(error.cause)[:1] if SAID.search(error.cause) else []


def _placeholder(name: str) -> str:
    return next(value for pattern, value in PLACEHOLDERS if re.search(pattern, name.upper()))
