"""Opens a project's folder `.rabbitry` to git, except its state and each file that may have a secret."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from pathlib import Path

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.messages import masking
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.installation import LINK
from rabbitry.projects import secrets_file
from rabbitry.stack import user_files
from rabbitry.stack.environment import Environment
from rabbitry.stack.variable_files import from_here

IGNORE, STATE = ".gitignore", ".state"
# The file `.gitignore` of a project that has no servers, and the lines of one that has.
NOTHING_SHARED = "*\n"
SHARED = ("# The other files here are meant for git.", f"/{STATE}/", f"/{LINK.name}", "*.orig", "*.restored")
# Two more lines for each file that stays out of git; earlier releases wrote "has".
CLOSED = "# This file may have a password in clear."
CLOSED_LINES = re.compile(r"^# This file (?:has|may have) a password in clear\.\n/(.*)\n", re.M)
# By this comment a user says that the value in its line is none.
NO_SECRET = "# no secret"
VAULT = "move it into a vault (docs/tls.md)"
IS_FOR_SECRETS = "it is for secrets, and is not encrypted"
TEMPLATE = re.compile(r"\{\{(?:(?!\{\{).)*?\}\}", re.S)
# A text within a template that can become its value.
LITERAL = re.compile(r"""(?:\{\{|\bdefault\(|\bd\()\s*(['"])(.+?)\1""")
# What an example in a comment has in place of a URL's login, as in the settings of release 1.1.0.
PLACEHOLDER = re.compile(r"(?<=[:/])(?:PASSWORD|TOKEN|…)(?=@)")


def open_to_git(environment: Environment) -> list[tuple[str, str]]:
    """Let git see the files that describe the project's environments, except those that may have a secret.

    Returns rows (label, text) about what git does with them. Raises OSError.
    """
    root = environment.root
    doubts = {path: why for path in _files(root) if (why := _doubt(environment, path))}
    _write_ignore(root, [str(path.relative_to(root)) for path in doubts])
    taken = _taken_by_git(root)
    rows, again = [], f"./inv init --env {environment.name}"
    for path in (path for path in taken if path.relative_to(root).parts[0] == STATE):
        mend = f"git rm -r --cached {from_here(root / STATE)}" if taken[path] else f"see {_rule(path)}"
        rows = [("edit", f"git takes passwords and logs in {from_here(root / STATE)}:"), ("", mend)]
    for path, why in doubts.items():
        if path not in taken and why == IS_FOR_SECRETS:
            continue
        if path not in taken:
            rows.append(("edit", f"git leaves {from_here(path)} out: {why}"))
        elif path in environment.inventory_files or secret_lines(path):
            has = "has committed or staged" if taken[path] else f"takes, by {_rule(path)},"
            rows.append(("edit", f"git {has} {from_here(path)}: {why}"))
            if taken[path]:
                rows.append(("", f"git rm --cached {from_here(path)}   # and replace a pushed secret"))
    if any(why != IS_FOR_SECRETS and secret_lines(path) for path, why in doubts.items()):
        rows.append(("", f"{VAULT.capitalize()}, or end its line with `{NO_SECRET}`; then: {again}"))
    for path in (environment.inventory, root / projects.SETTINGS):
        if path not in doubts and path not in taken and (rule := _rule(path)):
            return [*rows, ("edit", f"{rule} keeps {from_here(path)} out of git, and from colleagues")]
    if any(path in doubts or path.relative_to(root).parts[0] == STATE for path in taken):
        return rows
    return [*rows, ("commit", f"{from_here(root)}; git leaves passwords, logs and state out")]


def warnings(environment: Environment) -> list[Fault]:
    """A warning for each file of a project's servers that git takes, and that may have a secret in clear."""
    found = {path: lines for path in environment.inventory_files if (lines := secret_lines(path))}
    taken = _taken_by_git(environment.root) if found else {}
    return [
        Fault(
            f"git takes `{from_here(path)}`, and {_in_lines(lines)}",
            f"$EDITOR +{lines[0]} {from_here(path)}   # {VAULT}, or end its line with `{NO_SECRET}`",
        )
        for path, lines in found.items()
        if path in taken
    ]


def secret_lines(path: Path) -> list[int]:
    """The numbers of the lines of a YAML file that may have a secret in clear, in a value or in a comment."""
    text, root = _parsed(path)
    lines = text.split("\n")
    found = {number for number, line in enumerate(lines, 1) if _has_secret_comment(line)}
    found.update(_secret_lines(root, ""))
    return sorted(number for number in found if not lines[number - 1].rstrip().endswith(NO_SECRET))


def _has_secret_comment(line: str) -> bool:
    comment = re.search(r"(?:^|\s)#(.*)", line)
    return comment is not None and _is_in_clear("", PLACEHOLDER.sub(masking.MASK, comment[1]))


def _parsed(path: Path) -> tuple[str, yaml.Node | None]:
    """The text of a file and its YAML; ("", None) if it is encrypted or cannot be read as YAML."""
    try:
        text = user_files.text_to_rewrite(path, "")
        # YAML knows more line breaks than editors do.
        text = re.sub(r"[\x85\u2028\u2029]", " ", re.sub(r"\r\n?", "\n", text)) + "\n"
        root = yaml.compose(text, yaml.SafeLoader)
        list(_secret_lines(root, ""))  # raises RecursionError for an alias that refers to itself
        return text, root
    except (StackError, ValueError, yaml.YAMLError, RecursionError):
        return "", None


def _doubt(environment: Environment, path: Path) -> str:
    """Why a file in `.rabbitry` stays out of git; "" if it is encrypted, or was read and is clean."""
    try:
        if user_files.is_encrypted(path):
            return ""
    except StackError:
        return "it cannot be read, and may have a password"
    text, root = _parsed(path)
    if text.startswith(secrets_file.MARK):
        return IS_FOR_SECRETS
    if lines := secret_lines(path):
        return _in_lines(lines)
    if text and not isinstance(root, yaml.ScalarNode):
        return ""
    is_ours = path in environment.inventory_files or path.suffix in (".yml", ".yaml")
    return f"it is no {'valid YAML in UTF-8' if is_ours else 'file of variables'}, and may have a password"


def _in_lines(lines: list[int]) -> str:
    return f"line {some(map(str, lines))} may have a password in clear"


def _secret_lines(node: yaml.Node | None, name: str) -> Iterator[int]:
    if isinstance(node, yaml.MappingNode):
        # Below a plural such as `API_KEYS` each value is one.
        is_plural = name.lower().endswith("s") and masking.is_secret(name)
        for key, value in node.value:
            yield from _secret_lines(value, name if is_plural else str(key.value))
    elif isinstance(node, yaml.SequenceNode):
        # The words of a command: the value of an option follows its name.
        for before, value in zip([None, *node.value], node.value, strict=False):
            option = before.value if isinstance(before, yaml.ScalarNode) else ""
            yield from _secret_lines(value, option if re.fullmatch(r"--[\w-]+", option) else name)
    elif isinstance(node, yaml.ScalarNode) and node.tag != "!vault":
        judge = masking.may_be_secret if node.tag == "!unsafe" else _is_in_clear
        if judge(name, node.value):
            yield node.start_mark.line + 1


def _is_in_clear(name: str, text: str) -> bool:
    """Whether a text with Jinja templates may have a secret of its own; what they look up is none."""
    if masking.ENDLESS.search(text) or not (templates := TEMPLATE.findall(text)):
        return masking.may_be_secret(name, text)
    literals = (found[2] for template in templates for found in LITERAL.finditer(template))
    return masking.may_be_secret("", TEMPLATE.sub(masking.MASK, text)) or any(
        masking.may_be_secret(name, literal) for literal in literals
    )


def _files(root: Path) -> list[Path]:
    """The files in `.rabbitry` that the lines `SHARED` leave to git, except the hosts' public keys."""
    known = (STATE, IGNORE, LINK.name, projects.HOST_KEYS)
    found = (path for top in root.iterdir() if top.name not in known for path in (top, *top.rglob("*")))
    return sorted(path for path in found if path.is_file() and path.suffix not in (".orig", ".restored"))


def _write_ignore(root: Path, closed: list[str]) -> None:
    """Give `.gitignore` the lines `SHARED` and lines for the `closed` files; the user's own lines stay."""
    ignore = root / IGNORE
    before = ignore.read_text(encoding="utf-8", errors="surrogateescape") if ignore.exists() else ""
    text = "" if before.strip() == NOTHING_SHARED.strip() else f"{before.rstrip()}\n"
    # A colleague has the files that this clone lacks.
    others = [name for name in CLOSED_LINES.findall(text) if not (root / name.replace("\\", "")).exists()]
    lines = CLOSED_LINES.sub("", text).strip().splitlines()
    lines += [line for line in SHARED if line not in lines]
    patterns = [re.sub(r"([\\*?[ ])", r"\\\1", name).replace("\n", "?") for name in closed]
    lines += [f"{CLOSED}\n/{pattern}" for pattern in sorted({*others, *patterns})]
    if (wanted := "\n".join([*lines, ""])) != before:
        user_files.write(ignore, wanted.encode(errors="surrogateescape"))


def _taken_by_git(root: Path) -> dict[Path, bool]:
    """{file below `root` that `git add` takes: whether git has it already}; {} outside of a repository."""
    listed = _git(root, "ls-files", "-z", "-t", "--cached", "--others", "--exclude-standard")
    return {root / line[2:]: line[0] != "?" for line in listed.split("\0") if line}


def _rule(path: Path) -> str:
    """The file and line of the last rule of git about `path`, as `.gitignore:3`; "" without one."""
    rule = re.match(r"(.*?:\d+):", _git(path.parent, "check-ignore", "--verbose", "--", path.name))
    return rule[1] if rule else ""


def _git(folder: Path, *words: str) -> str:
    return programs.run(["git", *words], folder=folder).output if shutil.which("git") else ""
