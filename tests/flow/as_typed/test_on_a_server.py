"""After `init` and `up` a task runs as under the typed worker, or a screen has named the difference."""

from __future__ import annotations

import json
import re

import pytest

from tests.flow.as_typed.project_host import CASES, OWN, RABBITRY, THERE, UV, VARIABLES, host
from tests.support.hosts import Host

__all__ = ["host"]
pytestmark = [pytest.mark.hosts, pytest.mark.long]

SETTINGS = "/root/shop/.rabbitry/settings.yml"


@pytest.fixture(scope="module")
def notes() -> list[str]:
    """The notes on the broker so far. The projects follow each other in one folder, and `up` repeats none."""
    return []


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if "refused" not in case])
def test_each_difference_was_on_a_screen(host: Host, notes: list[str], name: str) -> None:
    def rabbitry(*words: str, check: bool = True):
        return host.run([RABBITRY, *words], cwd="/root/shop", env=VARIABLES, seconds=900, check=check)

    packages = ["celery[redis]", *CASES[name].get("packages", [])]
    host.run([UV, "pip", "install", "-q", "--python", OWN, *packages], env=VARIABLES, seconds=300)
    driver = [f"{OWN}/bin/python", f"{THERE}/driver.py", f"{THERE}/projects/{name}", RABBITRY, "report"]
    typed = json.loads(host.run(driver, env=VARIABLES, seconds=600).out)

    # `up` refuses to drop such a file of the previous project's release unasked.
    gone = [file for file in (".env", ".env.local") if not host.exists(f"/root/shop/{file}")]
    host.write(
        SETTINGS, f"stack_flower_enabled: false\nstack_beat_enabled: false\nstack_app_exclude: {gone}\n"
    )
    init, up = rabbitry("init"), rabbitry("up", check=False)
    print(init.text, up.text)
    if up.rc:
        (lacking,) = re.findall(r"hint: .*stack_app_environment: \{(\w+):", up.text)
        host.write(SETTINGS, f"{host.read(SETTINGS)}stack_app_environment: {{{lacking}: {typed[lacking]}}}\n")
        up = rabbitry("up")
    served = json.loads(rabbitry("call", "report", "--json").out)["value"]

    notes += re.findall(r"do not use the broker (\S+): producers", up.text)
    assert (own := typed.pop("broker")) == served["broker"] or notes[-1:] == [own]
    told = " ".join(re.findall(r"(?m)^(?:differs|edit) .*(?:\n .*)*", init.text))
    differing = {key: (value, served[key]) for key, value in typed.items() if value != served[key]}
    print(differing)
    assert "stack_app_run_as" in differing
    assert [key for key in differing if not re.search(rf"\b{key}\b", told)] == []
    for variable in CASES[name].get("exported", ()):
        assert f"no value here: {variable}" in up.text
