"""A Python with each supported Celery. This needs a package index."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from tests.projects.celery_pins import PINS
from tests.support.repository import ROOT

UV = Path(sys.executable).with_name("uv")
LOCKS = ROOT / "roles/celery_app/files/locks"
# The oldest that is supported, with the libraries of its time. It runs on Python 3.11 alone.
OLDEST = ["celery==5.2.7", "kombu==5.2.4", "amqp==5.1.1", "redis==4.6.0"]
# What the stack's sets bring beside an application's own packages.
BESIDE = ["celery-redbeat", "packaging"]
PACKAGES = {
    "c52": [*OLDEST, *BESIDE],
    # Where an application pins no kombu, it has that of its Celery's series.
    **{
        name: [*map("==".join, {"kombu": f"{pins['celery'][:3]}.*", **pins}.items()), *BESIDE]
        for name, pins in PINS.items()
    },
    **{f"set-{lock.stem}": ["--requirement", str(lock)] for lock in sorted(LOCKS.glob("[0-9]*.txt"))},
}


def uv(*words, check=True):
    done = subprocess.run(
        [UV, "--no-python-downloads", *words], capture_output=True, text=True, check=False, timeout=600
    )
    assert not (check and done.returncode), done.stderr
    return done


@pytest.fixture(scope="class", params=PACKAGES)
def python(request, tmp_path_factory):
    base = "3.11" if request.param == "c52" else sys.executable
    if uv("python", "find", base, check=False).returncode:
        pytest.skip("Celery 5.2 needs Python 3.11, which this machine does not have")
    folder = tmp_path_factory.mktemp(request.param)
    uv("venv", "--python", base, folder)
    uv("pip", "install", "--compile-bytecode", "--python", folder, *PACKAGES[request.param])
    return folder / "bin" / "python"
