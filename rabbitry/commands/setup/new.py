"""The command `new`: writes an environment's first inventory, from the files in rabbitry/templates."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host.files import digest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import STACK_GROUPS

from rabbitry import report
from rabbitry.detect.decisions import decisions
from rabbitry.detect.summary import summary
from rabbitry.detect.yaml_text import JINJA, Template, scalar
from rabbitry.errors import Fault, StackError, listed
from rabbitry.installation import IS_INSTALLED, for_this_installation, link_around
from rabbitry.new.source import Source, read
from rabbitry.projects import membership
from rabbitry.stack import project_folder
from rabbitry.stack.environment import DEFAULT as LOCAL
from rabbitry.stack.environment import ROOT, SUFFIXES, Environment

# The files to write, at their paths from the root; `NAME` is replaced by the name.
TEMPLATES = Path(__file__).parents[2] / "templates" / "app"
# Below the root, the folder with a site's own files for each application that is a package.
SITES = "sites"
PLACEHOLDER = re.compile(r"\bNAME\b")
# A comment in a template that shows the default of a variable.
DEFAULT = re.compile(r"^# (stack_\w+):.*(?:\n#   .*)*", re.M)
# Names that `--env` accepts and that are also valid names of Ansible groups.
NAME = re.compile(r"[a-z][a-z0-9_]{0,63}")
# {meaning: names that already have this meaning}.
TAKEN = {
    "an environment of this repository": {"local", "example"},
    "a group or a host of every inventory": {"all", "ungrouped", "localhost"},
    "a group of the stack": set(STACK_GROUPS),
    "a folder of inventory/": {"group_vars", "host_vars"},
    "an account of the broker": {"admin", "guest", "monitor"},
    "no text in YAML": {"false", "no", "null", "off", "on", "true", "yes"},
}


def new(what: str = "", source: str = "", root: Path = ROOT, join: str = "") -> None:
    """Write the files of `new KIND NAME` below `root` and print the next steps.

    StackError names all faults at once; nothing is written then, and no file is ever overwritten.

    --what, -w: the word `app`, followed by a name for the application; you can omit `--what` itself
    --source, -s: the project's folder, `git+https://…@ref`, or a package such as `shop==1.4.2`
    --join: add the project to the stack of this environment on your machine; not needed for `local`
    """
    words = what.split()
    if len(words) != 2:
        raise StackError("`new` needs a kind of file and a name; known: `app`", "./inv new app shop")
    kind, name = words
    hint = f"./inv new app {close_name(name)}"
    faults = list(name_faults(name, hint))
    if kind != "app":
        faults.insert(0, Fault(f"`{kind}` is no kind of file that `new` writes; known: `app`", hint))
    given, site_folder = Source(""), root / SITES / name
    try:
        given = read(source) if source else given
    except StackError as error:
        faults += error.faults
    project, decided = given.project, _settings_for_source(given, site_folder, root)
    texts = {} if faults else {root / path: text for path, text in files(name, decided).items()}
    faults += [_exists_fault(path, root) for target in texts for path in _namesakes(target)]
    site_texts = _site_texts(given, site_folder) if texts else {}
    faults += [_exists_fault(path, root) for path in site_texts if path.exists() or path.is_symlink()]
    running = membership.running_here(root)
    if join and join not in running:
        message = f"`{root}` has set up no stack `{join}` on this machine; known: {listed(running)}"
        faults.append(Fault(message, f"./inv new app {name}"))
    if faults:
        raise StackError.of(faults)
    folder = str(Path(source).expanduser().resolve()) if source and Path(source).expanduser().is_dir() else ""
    shared = _environment_to_join(running, join, name, folder)
    hosts, variables = texts
    record = (
        membership.new_project_record(shared, name, folder, variables, texts[variables]) if shared else None
    )
    _write({**site_texts, **texts}, source)
    rows = []
    if shared and record:
        record = replace(record, inventory=str(hosts), checksum=digest(hosts.read_bytes()))
        record.save(shared.state)
        rows = [
            *membership.summary(shared, record),
            ("note", f"with other hosts in {hosts.name} it is a stack of its own"),
        ]
    # In a project's folder the inventory is elsewhere.
    is_near = not link_around()
    written = [str(path.relative_to(root) if is_near else path) for path in (*site_texts, *texts)]
    to_edit = f"{written[-1]}: name your application there{'' if source else ', or the sample runs'}"
    report.table(
        [
            *(("wrote", path) for path in written),
            *(summary(project, written[-1]) if project else [("edit", to_edit)]),
            *(given.site.summary(str(Path(written[0]).parent), written[-1]) if given.site else ()),
            *rows,
            ("next", f"./inv up --env {name}"),
        ]
    )


def _environment_to_join(
    running: Mapping[str, Environment], join: str, name: str, folder: str
) -> Environment | None:
    """Return the running environment whose stack the new application joins, or None for a stack of its own.
    Any environment but `local` needs `--join` or the user's confirmation.
    """
    shared = running.get(join or LOCAL) or next(iter(running.values()), None)
    if not shared:
        return None
    # For a project that is in the stack already, the new environment is one for other hosts.
    is_in_it = bool(folder) and folder in {
        project.folder for project in project_folder.recorded(shared.state)
    }
    if membership.free_name(shared, name) != name:
        if join:
            message = f"`{name}` cannot be the name of a project in the stack `{join}`"
            raise StackError(message, f"./inv new app {membership.free_name(shared, name).replace('-', '_')}")
        return None
    if join or is_in_it or shared.name == LOCAL:
        return shared if join or not is_in_it else None
    question = f"This machine has the stack of the environment `{shared.name}`. Add `{name}` to it?"
    return shared if report.confirm(question) else None


def _settings_for_source(source: Source, site_folder: Path, root: Path) -> dict[str, str]:
    """Return the inventory variables for the application that `--source` names, as {name: its YAML lines}.
    `site_folder` is deployed instead if the source is a package that needs the user's settings.
    """
    place, project, site = source
    if not project:
        return {"stack_app_source": f"stack_app_source: {scalar(place)}"} if place else {}
    if site:
        return site.decisions(decisions(project, _path(site_folder, root), ""))
    requirements = _path(project.requirements, root) if project.requirements else ""
    return decisions(project, _path(project.source, root), requirements)


def _site_texts(source: Source, folder: Path) -> dict[Path, str]:
    """Return {path: text} of the files to write into `folder` for a package that cannot start without the
    user's settings; {} for any other source.
    """
    modules = source.project.modules if source.project else ()
    texts = source.site.texts(modules[0].text if modules else "") if source.site else {}
    return {folder / name: text for name, text in texts.items()}


def _path(path: Path, root: Path) -> str:
    """Return `path` as the inventory should have it: relative to the inventory if it is in or beside a team's
    folder, else absolute.
    """
    is_near = root.parent != root.parent.parent and path.is_relative_to(root.parent)
    if not IS_INSTALLED or not is_near or JINJA.search(str(path)):
        return str(path)
    return Template(f"{{{{ inventory_dir }}}}/{os.path.relpath(path, root / 'inventory')}")


def files(name: str, decided: Mapping[str, str] | None = None) -> Mapping[Path, str]:
    """Render the templates for the environment `name`; returns {path: text}. `decided` has the YAML
    lines of variables that replace defaults.
    """
    return {
        Path(PLACEHOLDER.sub(name, str(path.relative_to(TEMPLATES)))): _filled(
            PLACEHOLDER.sub(name, for_this_installation(path.read_text(encoding="utf-8"))), decided or {}
        )
        for path in sorted(TEMPLATES.rglob("*.yml"), key=lambda path: (len(path.parts), path))
    }


def _filled(text: str, decided: Mapping[str, str]) -> str:
    """A template in which the lines of `decided` replace the comments that show defaults."""
    return DEFAULT.sub(lambda default: decided.get(default[1], default[0]), text)


def name_faults(name: str, hint: str) -> Iterator[Fault]:
    """Yield the faults of the name of a new environment, each with `hint`."""
    if not NAME.fullmatch(name):
        form = "lower-case letters, digits or `_`, a letter first, at most 64"
        yield Fault(f"the name `{name}` must be {form}", hint)
    for meaning, taken in TAKEN.items():
        if name in taken:
            yield Fault(f"the name `{name}` is taken: it is {meaning}", hint)


def close_name(name: str) -> str:
    """A valid name of a new environment that is close to `name`."""
    close = re.sub(r"[^a-z0-9_]+", "_", name.lower()).strip("_").lstrip("0123456789_")[:60] or "shop"
    return f"{close}_app" if any(close in taken for taken in TAKEN.values()) else close


def _namesakes(target: Path) -> list[Path]:
    """Existing files that Ansible or `--env` would read instead of `target`, or together with it."""
    paths = [target.with_suffix(suffix) for suffix in SUFFIXES]
    return [path for path in paths if path.exists() or path.is_symlink()]


def _exists_fault(path: Path, root: Path) -> Fault:
    shown = path.relative_to(root)
    return Fault(
        f"`{shown}` exists already and is not overwritten",
        f"ls {shown}" if path.is_dir() else f"$EDITOR {shown}",
    )


def _write(texts: Mapping[Path, str], source: str) -> None:
    written: list[Path] = []
    try:
        for path, text in texts.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            # "x" fails if another process has just created the file.
            with path.open("x", encoding="utf-8") as stream:
                written.append(path)
                # A URL with a password: only the user may read the file.
                if may_be_secret("", source) and "\nstack_app_source:" in text:
                    path.chmod(0o600)
                stream.write(text)
    except OSError as error:
        for path in written:
            path.unlink()
        raise unwritable(Path(error.filename), error) from error


def unwritable(path: Path, error: OSError) -> StackError:
    """The error for a file that `init` or `new` cannot write."""
    return StackError(
        f"`{path}` cannot be written: {error.strerror}", f"ls -ld {shlex.quote(str(path.parent))}"
    )
