"""An image is built as a release is: with the project's Python, groups, build commands and linked folders."""

from __future__ import annotations

import ipaddress
import json
import shutil
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml

from tests.flow.projects import python_mirror
from tests.projects.kiosk import KIOSK
from tests.support.contained import UP, Contained
from tests.support.docker import docker
from tests.support.repository import ROOT

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


@pytest.fixture(scope="module")
def mirror(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """A mirror on the address by which containers reach this machine."""
    folder = tmp_path_factory.mktemp("pythons")
    (bridge,) = json.loads(docker("network", "inspect", "bridge").out)
    # Until its first restart Docker names no gateway.
    network = bridge["IPAM"]["Config"][0]
    address = network.get("Gateway") or str(ipaddress.ip_network(network["Subnet"])[1])
    with ThreadingHTTPServer((address, 0), partial(SimpleHTTPRequestHandler, directory=folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield python_mirror.write(folder, f"http://{address}:{server.server_port}")
        server.shutdown()


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return shutil.copytree(ROOT / "tests/flow/projects/kiosk", tmp_path_factory.mktemp("source") / "kiosk")


@pytest.fixture(scope="module")
def kiosk(mirror: str, source: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Contained]:
    decisions = KIOSK | {"stack_app_source": str(source), "stack_app_python_mirror": mirror}
    found = Contained.write(tmp_path_factory.mktemp("contained"), **decisions | {"stack_app_environment": {}})
    try:
        yield found
    finally:
        found.forget()


def receipt(stack: Contained, name: str) -> list:
    return stack.clients().celery.send_task("kiosk.receipt", [name], queue="default").get(timeout=30)


def test_all_missing_variables_are_named(kiosk: Contained) -> None:
    done = kiosk.inv("up", "--on", "compose", seconds=UP, check=False)
    assert done.rc == 1 and '{KIOSK_DOMAIN: "…", KIOSK_TILL: "…"}' in " ".join(done.text.split()), done.text


def test_tasks_have_the_python_the_built_files_and_a_folder_for_uploads(kiosk: Contained) -> None:
    path = kiosk.variables
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text()) | KIOSK))
    kiosk.inv("up", "--on", "compose", seconds=UP)
    version, stored, theme = receipt(kiosk, "one")
    assert (version, stored) == ("3.11", ["default.txt", "one"]) and theme.startswith("/static/theme.")


def test_the_image_has_no_variable_of_the_application(kiosk: Contained) -> None:
    image = kiosk.containers()["stack-worker-default"]["Image"]
    search = (
        "grep -rls kiosk.example.org /etc /opt/rabbitry/lib /opt/rabbitry/current /build /var/tmp /tmp; true"
    )
    assert docker("run", "--rm", "--user", "0", image, "sh", "-c", search).out == ""


def test_uploads_outlive_the_image(kiosk: Contained, source: Path) -> None:
    (source / "media/later.txt").write_text("new")
    kiosk.inv("up", seconds=UP)
    assert receipt(kiosk, "two")[1] == ["default.txt", "later.txt", "one", "two"]
