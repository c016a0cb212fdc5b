"""Which part may import which: an import that crosses a boundary is named with the rule that it breaks."""

from __future__ import annotations

import ast
import subprocess
import sys
from collections.abc import Callable, Iterable, Mapping
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from tests.repo.imports import COLLECTION, imports, loads
from tests.support.repository import ROOT, nodes, python_files

SHARED = (f"{COLLECTION}.plugins.module_utils",)
HOST_SIDE = ("ansible.module_utils", *SHARED)
PURE = (f"{COLLECTION}.plugins.plugin_utils", *SHARED)
CLIENTS = ("celery", "docker", "kombu", "amqp", "pika", "redis", "pytest", "rich", "yaml", "invoke")

# Folder -> what its files may import besides the standard library.
MAY_IMPORT: dict[str, tuple[str, ...]] = {
    "plugins/modules/": HOST_SIDE,
    "plugins/module_utils/": HOST_SIDE,
    "plugins/module_utils/in_application/": (
        f"{COLLECTION}.plugins.module_utils.in_application",
        f"{COLLECTION}.plugins.module_utils.messages.masking",
        f"{COLLECTION}.plugins.module_utils.messages.phrases",
        f"{COLLECTION}.plugins.module_utils.network.database_login",
        f"{COLLECTION}.plugins.module_utils.redis.keys",
        f"{COLLECTION}.plugins.module_utils.outcomes.record_format",
        *("billiard", "celery", "django", "kombu", "redis", "stack_settings", "rabbitry_redbeat"),
    ),
    # They come with Ansible: they know what a package's requirement means, make certificates, and read YAML.
    "plugins/plugin_utils/": (*PURE, "packaging", "cryptography", "yaml"),
    "plugins/plugin_utils/inventory/variable_files.py": (*PURE, "ansible"),
    "plugins/plugin_utils/source/text.py": (*PURE, "tomli"),
    "plugins/plugin_utils/dry_state.py": (*PURE, "ansible"),
    "plugins/plugin_utils/plan/gather.py": (*PURE, "ansible"),
    "plugins/lookup/": (*PURE, "ansible"),
    "plugins/vars/": (*PURE, "ansible"),
    "plugins/filter/": (*PURE, "ansible.errors", "jinja2"),
    "plugins/action/": (*PURE, *HOST_SIDE, f"{COLLECTION}.plugins.action.from_disk", "ansible", "yaml"),
    "plugins/callback/": (*PURE, "ansible"),
    "plugins/inventory/": (*PURE, "ansible"),
    # They share the writer of backups with the hosts.
    "rabbitry/backup/": (
        "rabbitry",
        *PURE,
        "ansible.parsing.vault",
        "ansible.errors",
        "cryptography",
        "pyrage",
        "redis",
    ),
    # `new` reads a project's files as `up` does.
    "rabbitry/detect/": (
        "rabbitry",
        *SHARED,
        f"{COLLECTION}.plugins.plugin_utils.source",
        f"{COLLECTION}.plugins.plugin_utils.stack.celery_versions",
        f"{COLLECTION}.plugins.plugin_utils.inventory.open_variables",
        "dotenv",
        "packaging",
        "tomli",
        "tree_sitter",
        "tree_sitter_bash",
        "yaml",
    ),
    "rabbitry/dev/": (
        "rabbitry",
        *SHARED,
        f"{COLLECTION}.plugins.plugin_utils.source",
        "dotenv",
    ),
    # It builds the substitutes of the pinned images.
    "rabbitry/commands/setup/images.py": (
        "rabbitry",
        *SHARED,
        f"{COLLECTION}.plugins.plugin_utils.stack.broker_image",
        "docker",
    ),
    # It builds an environment from the locks that `up` uses.
    "rabbitry/dev/packages.py": ("rabbitry", *PURE),
    "rabbitry/controller/file_changes.py": ("rabbitry", "watchfiles"),
    # The application's Python imports them.
    "rabbitry/injected/": ("celery", "rabbitry_call"),
    # The settings' files and the manual's tables of ports and of variables are made from the schema.
    "rabbitry/contributing/settings.py": ("rabbitry", *PURE, "yaml"),
    "rabbitry/contributing/inventory_variables.py": ("rabbitry", *PURE, "yaml"),
    "rabbitry/contributing/ports.py": ("rabbitry", *PURE),
    "rabbitry/contributing/repository.py": ("rabbitry", "pathspec"),
    # It names the ports that a firewall must guard.
    "rabbitry/projects/servers.py": ("rabbitry", f"{COLLECTION}.plugins.plugin_utils.schema.ports", *SHARED),
    # It reads which databases the playbooks have given to the inventory's applications.
    "rabbitry/projects/uses.py": (
        "rabbitry",
        *SHARED,
        f"{COLLECTION}.plugins.plugin_utils.inventory.numbers",
    ),
    # It notes the deleted passwords as the playbooks do.
    "rabbitry/projects/leftovers.py": ("rabbitry", *PURE),
    # It asks the schema which variables are an application's, and reads the user's lists.
    "rabbitry/stack/variable_files.py": ("rabbitry", *PURE, "yaml"),
    # It asks the schema for the variable that its hint names.
    "rabbitry/call/ending.py": ("rabbitry", *SHARED, f"{COLLECTION}.plugins.plugin_utils.schema.app_keys"),
    # It explains a refusal by the rule that the playbook has followed.
    "rabbitry/commands/servers/topology.py": (
        "rabbitry",
        f"{COLLECTION}.plugins.plugin_utils.topology",
        *SHARED,
    ),
    "rabbitry/doctor/pins.py": ("rabbitry", *PURE),
    # It decodes a user's file as `up` decodes those of a project.
    "rabbitry/stack/user_files.py": ("rabbitry", *PURE),
    # They judge a login and an unchanged host, and deploy code, as the playbooks do.
    "rabbitry/ansible/": ("rabbitry", *PURE, "ansible.parsing.vault", "ansible.errors", "yaml"),
    "rabbitry/connections/": ("rabbitry", *PURE),
    "rabbitry/deploy/": ("rabbitry", *PURE),
    "rabbitry/hosts/": ("rabbitry", *PURE),
    # It tells the number of files that preflight has recorded.
    "rabbitry/commands/setup/addresses.py": ("rabbitry", *PURE),
    # It replaces the CA in the store that the playbooks read.
    "rabbitry/commands/servers/certificates.py": ("rabbitry", *PURE),
    # It reads a certificate as preflight does.
    "rabbitry/servers/certificates.py": ("rabbitry", *PURE),
    # It names its run as the playbooks do.
    "rabbitry/maintenance/turn.py": ("rabbitry", *PURE),
    # It describes a project on found servers as the playbooks would.
    "rabbitry/found/": ("rabbitry", *PURE),
    # Of Ansible, the format in which its users keep secrets.
    "rabbitry/": (
        "rabbitry",
        *SHARED,
        "ansible.parsing.vault",
        "ansible.errors",
        "packaging",
        "cryptography",
        *CLIENTS,
        "markdown_it",
    ),
    "tasks.py": ("rabbitry", "invoke"),
}
# The only modules that start programs, and the only one that prints.
STARTERS = {Path("rabbitry/ansible/process.py"), Path("rabbitry/controller/programs.py")}
PRINTER = Path("rabbitry/report.py")
FOR_UNIT_TESTS = Path("tests/unit/shared")
# Files directly in these are used by the folders beside them, or start them: each counts by itself.
PARTS = (Path("rabbitry"), Path("plugins/module_utils"), Path("plugins/plugin_utils"))
HOST = Path("plugins/module_utils")
# All other folders of module_utils use these.
FOR_ALL = (HOST, HOST / "messages", HOST / "network", HOST / "records", HOST / "stack", HOST / "host")
# They look at what all other folders of module_utils have done.
LOOKING_AT_ALL = (
    HOST / "facts/evidence",
    HOST / "maintenance",
    HOST / "facts/preflight",
    HOST / "facts/drift",
    HOST / "repair",
    HOST / "uninstall",
    HOST / "watch",
    HOST / "checks",
    HOST / "checks/problems",
)


def is_below(name: str, packages: tuple[str, ...]) -> bool:
    return any(name == package or name.startswith(f"{package}.") for package in packages)


@pytest.mark.parametrize("folder", MAY_IMPORT)
def test_imports_stay_within_their_boundary(folder: str) -> None:
    paths = [Path(folder)] if (ROOT / folder).is_file() else python_files(folder)
    inner = tuple(one for one in MAY_IMPORT if one != folder and one.startswith(folder))
    paths = [path for path in paths if not str(path).startswith(inner)]
    assert paths
    crossing = [
        f"{path}: {name}"
        for path in paths
        for name in sorted(imports(path))
        if name.split(".")[0] not in sys.stdlib_module_names and not is_below(name, MAY_IMPORT[folder])
    ]
    assert not crossing, "\n".join(["docs/contributing/structure.md says what is for them", *crossing])


def test_a_host_loads_the_programs_for_applications_without_their_packages() -> None:
    paths = python_files(f"{HOST}/in_application/")
    at_once = {name.partition(".")[0] for path in paths for name in imports(path, functions=False)}
    assert at_once - sys.stdlib_module_names == {"ansible_collections"}, "import it inside of the function"


def test_only_two_modules_start_programs() -> None:
    starters = {path for path in python_files("rabbitry/", "tasks.py") if is_below_any(path, "subprocess")}
    assert starters == STARTERS


def is_below_any(path: Path, package: str) -> bool:
    return any(is_below(name, (package,)) for name in imports(path))


def test_only_the_report_prints() -> None:
    printing = {
        path
        for path in python_files("rabbitry/", "tasks.py")
        for node in nodes(path)
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "print"
    }
    assert printing <= {PRINTER}


def test_one_module_starts_programs_on_the_controller_for_plugins() -> None:
    folders = ("plugins/plugin_utils/", "plugins/action/", "plugins/filter/", "plugins/callback/")
    starters = {path for path in python_files(*folders) if is_below_any(path, "subprocess")}
    assert starters == {Path("plugins/plugin_utils/source/commands.py")}


def test_files_for_all_folders_import_none_of_them() -> None:
    upward = [
        f"{path} imports {one}"
        for path in python_files(f"{HOST}/")
        for one in sorted(loads(path))
        if path.parent in FOR_ALL and one.parent not in FOR_ALL
    ]
    assert not upward, "\n".join(["move what they need into a folder of FOR_ALL", *upward])


def test_what_looks_at_all_folders_is_imported_by_none_of_them() -> None:
    upward = [
        f"{path} imports {one}"
        for path in python_files(f"{HOST}/")
        for one in sorted(loads(path))
        if path.parent not in LOOKING_AT_ALL and one.parent in LOOKING_AT_ALL
    ]
    advice = "move the definition into the folder that uses it, or into a folder of FOR_ALL"
    assert not upward, "\n".join([advice, *upward])


def circle(graph: Mapping[Path, Iterable[Path]]) -> list[str]:
    """Return the first circle of a graph, its first member again at the end."""
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return [str(path) for path in error.args[1]]
    return []


def test_no_files_import_each_other() -> None:
    # Imports in functions count: they hide a circle, and the next reader who moves one up meets it.
    paths = python_files("tasks.py", "rabbitry/", "plugins/", "tests/support/")
    # In the source, so do imports that only types need.
    graph = {path: loads(path, types=path.parts[0] != "tests") for path in paths}
    advice = "each is imported by the next: move what two of them use into a third"
    assert not circle(graph), "\n".join([advice, *circle(graph)])


def folder(path: Path) -> Path:
    return path if path.parent in PARTS else path.parent


def subject(path: Path) -> Path:
    """A folder directly in rabbitry/ with all that is below it; the checks of smoke count by themselves."""
    is_part = path.parts[0] == "rabbitry" and not path.is_relative_to("rabbitry/smoke/checks")
    return Path(*path.parts[:2]) if is_part else folder(path)


@pytest.mark.parametrize("part", [folder, subject])
def test_no_folders_import_each_other(part: Callable[[Path], Path]) -> None:
    graph: dict[Path, set[Path]] = {}
    for path in python_files("rabbitry/", "plugins/"):
        graph.setdefault(part(path), set()).update(map(part, loads(path)))
    graph = {one: others - {one} for one, others in graph.items()}
    advice = "each is imported by the next: move the definition that closes the circle"
    assert not circle(graph), "\n".join([advice, *circle(graph)])


def is_of_tests(name: str) -> bool:
    """Whether a module with this name is one that pytest loads by itself."""
    return name.startswith("test_") or name == "conftest"


def test_no_file_imports_a_test_file_or_a_conftest() -> None:
    modules = {path.stem for path in python_files("") if is_of_tests(path.stem)}
    importing = [
        f"{path}: {name}"
        for path in python_files("")
        for name in sorted(imports(path))
        if modules.intersection(name.split("."))
    ]
    advice = f"move what they share to {FOR_UNIT_TESTS}, or for a long suite to a file beside its tests"
    assert not importing, "\n".join([advice, *importing])


def test_what_unit_tests_share_has_one_home() -> None:
    misplaced = [
        str(path)
        for path in python_files("tests/unit/")
        if is_of_tests(path.stem) == path.is_relative_to(FOR_UNIT_TESTS)
    ]
    assert misplaced == [], f"fakes and builders belong in {FOR_UNIT_TESTS}, and tests outside of it"


def test_a_short_command_imports_nothing_about_containers_or_releases() -> None:
    entrance = "import sys, rabbitry.hosts.guard, rabbitry.projects.from_hosts, rabbitry.roster.around"
    environment = {"PYTHONPATH": f"{ROOT}:{ROOT / '.ansible/collections'}"}
    program = [sys.executable, "-c", f"{entrance}; print(*sys.modules)"]
    loaded = subprocess.run(
        program, env=environment, capture_output=True, text=True, check=True
    ).stdout.split()
    assert "rabbitry.connections.connect" in loaded
    assert not {"rabbitry.connections.container", "rabbitry.hosts.releases"} & {*loaded}
