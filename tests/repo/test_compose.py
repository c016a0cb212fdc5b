"""The files of compose/ agree: with each other, with what describes the services, with the model's names."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.containers.substitutes import BASE

from tests.support.repository import files, load, text
from tests.unit.shared.stack.plans import planned

COMPOSE, PROGRAM, EXAMPLE = "compose/compose.yaml", "compose/program.yaml", "compose/.env.example"
VARIABLE = re.compile(r"\$\{(\w+)")
# Compose reads it by itself.
PROFILES = {"COMPOSE_PROFILES"}


def test_the_example_has_every_variable_and_no_other() -> None:
    read = {name for path in (COMPOSE, PROGRAM) for name in VARIABLE.findall(text(path))}
    given = {line.partition("=")[0] for line in text(EXAMPLE).splitlines() if not line.startswith("#")}
    assert read | PROFILES == given


def test_the_plan_gives_what_only_the_model_knows() -> None:
    ours = {"RABBITRY_PROJECT", "RABBITRY_DIR", "RABBITRY_GID"}
    given = set(planned().containers.variables)
    digests = {name for name in VARIABLE.findall(text(COMPOSE)) if name.endswith("_DIGEST")}
    assert set(VARIABLE.findall(text(COMPOSE))) == ours | (given - PROFILES) | digests


def services() -> dict[str, dict[str, Any]]:
    found: dict[str, dict[str, Any]] = load(COMPOSE)["services"]
    return found


def test_images_are_pinned_and_have_a_stand_in() -> None:
    for name, service in services().items():
        image = re.fullmatch(r"\$\{\w+_IMAGE:-([a-z]+):\d+\.\d+\.\d+(-[a-z]+)?\}", service["image"])
        assert image and f"ARG RABBITRY_BASE={BASE}\n" in text(f"compose/images/{image[1]}/Dockerfile"), name


def test_ports_are_published_on_the_address_of_the_model() -> None:
    published = [port for service in services().values() for port in service.get("ports", [])]
    assert published and all(port.startswith("${RABBITRY_BIND}:") for port in published)


def test_no_password_is_in_an_environment() -> None:
    named = {name for service in services().values() for name in service.get("environment", {})}
    assert named == {"RABBITMQ_NODENAME"}


def test_every_container_is_limited_unprivileged_and_asked_how_it_is() -> None:
    shared = [*services().values(), load(PROGRAM)["services"]["program"]]
    for service in shared:
        assert service["cap_drop"] == ["ALL"] and service["security_opt"] == ["no-new-privileges:true"]
        assert set(service["deploy"]["resources"]["limits"]) == {"memory", "pids"}
    assert all("healthcheck" in one and one["user"] != "root" for one in services().values())


def test_every_mount_is_read_only_but_for_data() -> None:
    mounts = [mount for service in services().values() for mount in service["volumes"]]
    assert [mount for mount in mounts if not mount.endswith(":ro") and "-data:" not in mount] == []


def test_the_dockerfile_needs_nothing_newer_than_the_oldest_builder() -> None:
    for path in (path for path in files() if path.name == "Dockerfile"):
        body = text(path)
        assert not re.search(r"^# *syntax|<<|--mount", body, re.M), path
    assert text("compose/Dockerfile").rstrip().endswith("USER ${RABBITRY_ACCOUNT}")
