"""Pins are what the files pin and still get fixes; dependencies have upper bounds that the locks meet."""

from __future__ import annotations

import re
import sys
import tomllib
from datetime import UTC, date, datetime
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import broker_image
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import PINS, pin
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from rabbitry.doctor import pins
from rabbitry.stack.environment import ROOT, find
from tests.repo.imports import imports
from tests.support.repository import files, load, python_files, text

# {pin: (file, what it has, with the release in place of the braces)}
PLACES = {
    "rabbitmq-image": ("compose/.env.example", "=rabbitmq:{}-management"),
    "rabbitmq-older-image": ("compose/compose.yaml", ":-rabbitmq:{}-management"),
    "rabbitmq-vendor": ("inventory/group_vars/all/stack.yml", "stack_rabbitmq_vendor_version: {}\n"),
    "redis-image": ("compose/compose.yaml", "IMAGE:-redis:{}}}\n"),
}
DEBIAN = {"13": "trixie", "14": "forky"}
# The first major version of each action that runs in a version of Node.
ACTIONS = {
    "24": {
        "actions/checkout": 5,
        "actions/upload-artifact": 6,
        "actions/upload-pages-artifact": 5,
        "actions/deploy-pages": 5,
    }
}
PYPROJECT = tomllib.loads(text("pyproject.toml"))
PROJECT = PYPROJECT["project"]
RUN, DEV = ".config/requirements-run.txt", ".config/requirements-dev.txt"
# {lock: the lines that it is made from}
LOCKS = {
    RUN: PROJECT["dependencies"],
    DEV: PROJECT["dependencies"] + PROJECT["optional-dependencies"]["dev"],
    ".config/requirements-site.txt": PYPROJECT["dependency-groups"]["site"],
    **{
        str(path.with_suffix(".txt")): text(path).splitlines() for path in files() if path.match("locks/*.in")
    },
}
# What the controller imports without an upper bound, and why. All come with ansible-core.
UNBOUNDED = {
    "cryptography": "each release is a major one, and only the newest gets security fixes",
    "jinja2": "filters run in Ansible's own Jinja, whose version is Ansible's choice",
    "packaging": "its major version is the year",
    "pyyaml": "inventories are read with Ansible's own, whose version is Ansible's choice",
}


@pytest.mark.parametrize("name", PLACES)
def test_a_pin_is_what_its_file_has(name: str) -> None:
    file, form = PLACES[name]
    assert form.format(pin(name).release) in text(file)


def test_the_applications_image_has_the_pinned_debian() -> None:
    assert f"ARG RABBITRY_BASE=debian:{DEBIAN[pin('debian-image').release]}-slim" in text(
        "compose/Dockerfile"
    )


def test_each_locked_ansible_is_a_pin() -> None:
    locked = re.findall(r"^ansible-core==(\d+\.\d+)", text(RUN), re.M)
    assert set(locked) == {one.release for one in PINS if one.what == "ansible-core"}


def test_the_actions_run_in_the_pinned_node() -> None:
    paths = [*(ROOT / ".github" / "workflows").iterdir(), *(ROOT / "examples").glob("*/*.yml")]
    workflows = "".join(path.read_text() for path in paths)
    used = set(re.findall(r"uses: (\S+)@v(\d+)", workflows))
    first = ACTIONS[pin("actions").release]
    assert used and [(name, major) for name, major in used if int(major) < first[name]] == []


@pytest.mark.long
def test_every_pin_gets_fixes() -> None:
    """It depends on the day, so the run for a commit leaves it out."""
    today = datetime.now(UTC).date()
    assert [one for one in PINS if one.has_ended(today) and not one.kept] == []


@pytest.mark.parametrize(
    ("present", "image"),
    [
        ("", broker_image.NEWEST),
        ("rabbitmq:4.0.5-management", broker_image.OLDER),
        ("rabbitmq:4.2.9-management", "rabbitmq:4.2.9-management"),
        ("rabbitmq:4.4.0-management", broker_image.NEWEST),
        (f"{broker_image.PREFIX}rabbitmq:4.4.0-management", broker_image.PREFIX + broker_image.NEWEST),
        ("rabbitmq:4.9.0-management", "rabbitmq:4.9.0-management"),
    ],
)
def test_a_broker_in_a_container_never_gets_an_image_that_cannot_open_its_data(
    present: str, image: str
) -> None:
    assert broker_image.choose_image(present) == image


def test_doctor_warns_of_the_ended_pins_that_a_stack_uses(tmp_path: Path) -> None:
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory" / "shop.yml").write_text("all: {}")
    environment = find("shop", root=tmp_path)

    def warned(day: str, has_vendor: bool = False) -> list[str]:
        found = pins.ended(environment, date.fromisoformat(day), has_vendor=has_vendor)
        return [one.message.partition(" is ")[0] for one in found if "ansible" not in one.message]

    assert warned("2099-01-01") == []
    assert warned("2099-01-01", has_vendor=True) == ["RabbitMQ from its vendor"]
    (environment.state / "compose").mkdir(parents=True)
    (environment.state / "compose" / ".env").write_text("RABBITRY_PROJECT=rabbitry-shop\n")
    assert warned("2026-12-01") == ["RabbitMQ in containers"]
    (environment.state / "compose" / ".env").write_text(f"RABBITRY_RABBITMQ_IMAGE={broker_image.NEWEST}\n")
    assert warned("2026-12-01") == [] and len(warned("2099-01-01")) == 3


def requirements(lines: list[str]) -> list[Requirement]:
    """The requirements of a lock, or of its input."""
    return [Requirement(line.removesuffix("\\")) for line in lines if line[:1].isalpha()]


def test_each_dependency_has_an_upper_bound_or_a_reason() -> None:
    sources = python_files("rabbitry/", "plugins/")
    # module_utils runs on hosts and in applications, which have their own packages.
    skipped = ("plugins/module_utils/", "rabbitry/contributing/")
    imported = {
        name.partition(".")[0]
        for path in sources
        if not str(path).startswith(skipped)
        for name in imports(path)
    }
    owners = packages_distributions()
    used = {
        canonicalize_name(one) for name in imported - sys.stdlib_module_names for one in owners.get(name, ())
    }
    used.discard("rabbitry")  # of an editable installation
    declared = requirements(LOCKS[RUN])
    bounded = {one.name for one in declared if any(part.operator == "<" for part in one.specifier)}
    assert (used | {one.name for one in declared}) - bounded == set(UNBOUNDED)


@pytest.mark.parametrize("path", LOCKS)
def test_a_lock_meets_the_bounds_of_its_input(path: str) -> None:
    locked = requirements(text(path).splitlines())
    for minor in range(11, 16):
        python = {"python_version": f"3.{minor}", "python_full_version": f"3.{minor}.0"}
        pins, wanted = (
            [one for one in listed if not one.marker or one.marker.evaluate(python)]
            for listed in (locked, requirements(LOCKS[path]))
        )
        versions = {canonicalize_name(one.name): str(one.specifier).removeprefix("==") for one in pins}
        assert [
            str(one) for one in wanted if versions[canonicalize_name(one.name)] not in one.specifier
        ] == []


def test_the_tools_change_no_version_that_the_commands_run_with() -> None:
    run, dev = (
        {(one.name, one.specifier) for one in requirements(text(lock).splitlines())} for lock in (RUN, DEV)
    )
    assert {pin for pin in dev if pin[0] in dict(run)} == run


def test_the_collection_asks_for_the_ansible_that_the_package_asks_for() -> None:
    package = next(one for one in requirements(LOCKS[RUN]) if one.name == "ansible-core")
    assert package.specifier == load("meta/runtime.yml")["requires_ansible"]
