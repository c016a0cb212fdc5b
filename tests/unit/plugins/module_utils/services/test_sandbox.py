"""What is left of a sandbox on a host that cannot provide all of it."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.services import sandbox
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service
from ansible_collections.rabbitry.stack.plugins.module_utils.services.sandbox import relaxation

OPTIONS = {"PrivateUsers": "yes", "ProtectProc": "invisible", "LockPersonality": "yes"}
RELAXED = {"PrivateUsers": "no", "ProtectProc": "default", "LockPersonality": "no"}


def test_a_host_that_can_do_everything_relaxes_nothing_and_tries_once() -> None:
    tried: list[dict[str, str]] = []

    def starts(options: dict[str, str]) -> bool:
        tried.append(options)
        return True

    assert relaxation(OPTIONS, RELAXED, starts) == []
    assert tried == [OPTIONS]


def test_only_what_fails_is_relaxed() -> None:
    def starts(options: dict[str, str]) -> bool:
        return options["PrivateUsers"] == "no" and options["LockPersonality"] == "no"

    assert relaxation(OPTIONS, RELAXED, starts) == ["PrivateUsers=no", "LockPersonality=no"]


def test_of_two_that_fail_only_together_the_first_stays() -> None:
    def starts(options: dict[str, str]) -> bool:
        return (options["PrivateUsers"], options["ProtectProc"]) != ("yes", "invisible")

    assert relaxation(OPTIONS, RELAXED, starts) == ["ProtectProc=default"]


def test_a_host_that_cannot_even_then_has_no_answer() -> None:
    assert relaxation(OPTIONS, RELAXED, lambda _: False) is None


def test_the_unit_gets_the_relaxed_options_before_its_own(monkeypatch):
    monkeypatch.setattr(sandbox, "_starts", lambda options: options["PrivateUsers"] == "no")
    own = {"Unit": ["After=x"], "Service": ["Nice=5"]}
    service = Service.from_vars({"name": "a", "command": ["/bin/x"], "user": "app", "unit_options": own})
    relaxed = sandbox.relax(service, {"PrivateUsers": "yes"}, {"PrivateUsers": "no"})
    assert relaxed.unit_options == {"Unit": ("After=x",), "Service": ("PrivateUsers=no", "Nice=5")}
