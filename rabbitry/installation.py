"""Finds the files of the release and the team's folder, in a checkout or for an installed package."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import shlex
import shutil
import sys
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry import spelling
from rabbitry.errors import StackError, editing

HERE = Path(__file__).resolve().parents[1]
# The Ansible collection in an installed package, where Ansible finds it through Python's path.
PACKAGED = HERE / "ansible_collections" / "rabbitry" / "stack"
IS_PACKAGED = PACKAGED.is_dir()
# The folder with the release's playbooks, roles and known problems.
PRODUCT = PACKAGED if IS_PACKAGED else HERE
COLLECTIONS = HERE if IS_PACKAGED else HERE / ".ansible" / "collections"
# An editable installation's command works like `./inv` in its checkout, and like the installed one elsewhere.
IS_INSTALLED = IS_PACKAGED or (Path(sys.argv[0]).name == "rabbitry" and not Path.cwd().is_relative_to(HERE))
# What the user has typed in a checkout in place of `./inv`, or "". Child processes do not inherit it.
TYPED = os.environ.pop(spelling.VARIABLE, "") or (
    spelling.of(sys.argv[0]) if Path(sys.argv[0]).name == "rabbitry" else ""
)
# The file that marks a team's folder, and that tells Ansible to use the release's defaults.
MARK = Path("inventory") / "rabbitry.yml"
# The same for an installed package. It is in a folder without group_vars, which would override the inventory.
DEFAULTS = HERE / "rabbitry" / "templates" / "rabbitry.yml"
# What a project's folder has of Rabbitry, and the file in it that leads to the folder of its stack.
OWN = Path(projects.OWN)
LINK = OWN / "stack.json"
REQUIRES = re.compile(r"""^requires: *["']?([^"'#\n]*)""", re.M)
# One of our commands in a text; texts always have the form for a checkout, `./inv COMMAND`.
CALL = re.compile(r"(?P<sudo>\bsudo )?(?<![\w/])\./inv(?= )")
# The path of a page or an example in a text, as it is in a checkout.
PAGE = re.compile(
    r"(?<![\w/.-])(?:(?P<pager>less )?(?P<quote>`?)docs/(?P<manual>[\w/-]+\.md)(?P=quote)"
    r"|roles/\w+/README\.md|inventory/(?:cluster\.)?example\.yml)"
)
# A program of Ansible in a hint. An installed command has it in its own environment, and not on PATH.
ANSIBLE = re.compile(r"(?<![\w/.])(?:\.venv/bin/)?(ansible-(?:inventory|vault))(?= (?:-i|create) )")
# The environment of `./inv`, which leaves a user's own .venv alone, and a program of it in a hint.
VENV = ".ansible/venv" if Path(sys.prefix) == HERE / ".ansible/venv" else ".venv"
CHECKOUT_TOOL = re.compile(r"(?<![\w/.])\.venv(?=/bin/(?:ansible-|pytest --whole))")


@dataclass(frozen=True)
class Link:
    """The file in a project's folder that ties it to its stack: `folder` is the project `name` of the
    environment `env`, whose inventory is in `root`.
    """

    folder: Path
    root: Path
    env: str
    name: str

    @property
    def state(self) -> Path:
        return self.root / ".state" / self.env


def read_link(folder: Path) -> Link | None:
    """The link in a project's folder; None without one that can be read."""
    try:
        document = json.loads((folder / LINK).read_text(encoding="utf-8"))
        return Link(folder, Path(document["stack"]), str(document["env"]), str(document["name"]))
    except (OSError, ValueError, KeyError, TypeError):
        return None


def link_around() -> Link | None:
    """Find the project that contains the current folder, and return its link to its stack. None if there is
    no project, or if a team's folder is nearer.
    """
    return next(filter(None, map(read_link, _below_team())), None)


def project_around() -> Path | None:
    """The folder of the project that contains the current folder, whether or not it has a stack on this
    machine. None outside of a project, if a team's folder is nearer, and for a checkout.
    """
    folders = _below_team() if IS_INSTALLED else []
    return next((folder for folder in folders if os.path.isdir(folder / OWN)), None)  # noqa: PTH112 - never raises


def _below_team() -> list[Path]:
    """The current folder and those above it, up to and without a team's folder."""
    folders = []
    # The current directory may be deleted, or closed to this user.
    with contextlib.suppress(OSError):
        here = Path.cwd()
        for path in (here, *here.parents):
            if (path / MARK).is_file():
                break
            folders.append(path)
    return folders


def team_folder() -> Path:
    """The folder with inventory and state: the checkout, or that of the nearest team or project upwards."""
    if not IS_INSTALLED:
        return HERE
    here = Path.cwd()
    if (link := link_around()) and (link.root / "inventory").is_dir():
        return link.root
    return next((path for path in (here, *here.parents) if (path / MARK).is_file()), here)


def product(root: Path) -> Path:
    """Return the folder with Rabbitry's playbooks and roles: the installed package's, or `root` in a
    checkout.
    """
    return PRODUCT if IS_INSTALLED else root


def for_this_installation(text: str) -> str:
    """`text` with commands and paths for this installation, such as `rabbitry up` instead of `./inv up`."""
    if "$EDITOR " in text and not os.environ.get("EDITOR"):
        # The shell would run the file.
        text = text.replace("$EDITOR ", "nano " if shutil.which("nano") else "vi ")
    if not IS_INSTALLED:
        return CHECKOUT_TOOL.sub(VENV, text)
    text = ANSIBLE.sub(lambda program: shlex.quote(str(Path(sys.executable).with_name(program[1]))), text)
    return PAGE.sub(_page_without_clone, CALL.sub(_called, text))


def as_typed(text: str) -> str:
    """`text` for the screen, with the program that the user has typed in place of `./inv`."""

    def spelled(call: re.Match[str]) -> str:
        # Root's PATH lacks the user's programs, and Invoke answers an option such as `--help` itself.
        is_for_invoke = text.startswith(" -", call.end()) and not TYPED.endswith("rabbitry")
        return call[0] if call["sudo"] or is_for_invoke else TYPED

    return CALL.sub(spelled, text) if TYPED else text


def _page_without_clone(page: re.Match[str]) -> str:
    """The way to a page for an installed package: for the manual's, the command that prints it, which is the
    same on every machine and so may stand in a file for git; for any other, its path.
    """
    if not page["manual"]:
        return str(PRODUCT / page[0])
    if not (PRODUCT / "docs" / page["manual"]).is_file():
        return page[0]  # a file of the user's
    command = f"rabbitry help {page['manual']}"
    return command if page["pager"] else f"`{command}`"


def _called(match: re.Match[str]) -> str:
    # sudo needs the whole path, because root's PATH lacks the user's own programs.
    if match["sudo"]:
        return f"sudo {shutil.which('rabbitry') or Path(sys.argv[0]).absolute()}"
    return "rabbitry"


@functools.cache
def version() -> str:
    """The running version of Rabbitry."""
    match = re.search(r"^version: (\S+)", (PRODUCT / "galaxy.yml").read_text(encoding="utf-8"), re.M)
    return match[1] if match else ""


def installed_at() -> float:
    """When the package was installed, in seconds since 1970; 0 for a checkout."""
    return PRODUCT.stat().st_ctime if IS_PACKAGED else 0


def check_version(root: Path) -> None:
    """Raise StackError when the running version of Rabbitry is not one that `root` requires, which is a
    team's folder or a project's `.rabbitry`.
    """
    mark = root / (projects.DEFAULTS if projects.project_of(root) else MARK)
    if not IS_INSTALLED or not mark.is_file():
        return
    # A checkout has no such file, and need not wait for the import.
    from packaging.specifiers import InvalidSpecifier, SpecifierSet
    from packaging.version import Version

    match = REQUIRES.search(mark.read_text(encoding="utf-8"))
    wanted = match[1].strip() if match else ""
    try:
        versions = SpecifierSet(wanted)
    except InvalidSpecifier as error:
        message = f"`requires` in `{mark}` is `{wanted}`, which is not a range of versions"
        raise StackError(message, f"{editing(mark, 'requires')}   # >={version()}, say") from error
    if not versions.contains(version(), prereleases=True):
        hint = install_hint(wanted)
        if Version(version()) > Version(_first(wanted)):
            hint += f"   # or, when the whole team moves to it, include {version()} in `requires`"
        raise StackError(f"`{mark}` works with Rabbitry {wanted}, and this is {version()}", hint)


def _first(wanted: str) -> str:
    """Return the first version number in the range `wanted`; the running version if the range has none."""
    named = re.search(r"[\d.]+", wanted)
    return (named[0] if named else version()).strip(".")


def install_hint(wanted: str) -> str:
    """The command that installs a version in the range `wanted`, from the same source as this one."""
    from packaging.specifiers import SpecifierSet
    from packaging.version import Version

    if Path(sys.prefix, "uv-receipt.toml").is_file():
        command = "uv tool install --force"
    elif Path(sys.prefix, "pipx_metadata.json").is_file():
        command = "pipx install --force"
    else:
        command = f"{shlex.quote(sys.executable)} -m pip install"
    try:
        origin = json.loads(metadata.distribution("rabbitry").read_text("direct_url.json") or "{}")
    except metadata.PackageNotFoundError:
        origin = {}
    release = ".".join([*_first(wanted).split("."), "0", "0"][:3])
    is_running, todo = SpecifierSet(wanted).contains(version(), prereleases=True), ""
    if "vcs_info" in origin:
        # Releases have no tags, so only the commit of the running one is known.
        source = f"git+{origin['url']}"
        if is_running:
            source += f"@{origin['vcs_info']['commit_id']}"
        elif Version(release) <= Version(version()):
            source, todo = f"{source}@COMMIT", f"   # COMMIT is a commit that has Rabbitry {wanted}"
    elif "dir_info" in origin:
        source = origin["url"]
        todo = "" if is_running else f"   # first check out Rabbitry {wanted} in that clone"
    else:
        # The URL of a wheel has the version in its name; without a URL the package index chooses one.
        source = origin["url"].replace(version(), release) if origin else f"rabbitry{wanted}"
    return f"{command} {shlex.quote(source)}{todo}"


ROOT = team_folder()
