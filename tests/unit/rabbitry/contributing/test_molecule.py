"""What the command `molecule` makes of molecule's words, and which scenarios it chooses."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

import pytest
import yaml

from rabbitry.contributing import molecule_scenarios
from rabbitry.contributing.molecule import Outcome
from rabbitry.contributing.molecule_scenarios import Run
from rabbitry.errors import StackError

ROWS = {
    "old-systemd": {"scenarios": ["default"]},
    "new-noinit": {"scenarios": ["default", "options"]},
    "next-systemd": {"scenarios": ["default"], "may_fail": True},
    "far-systemd": {"scenarios": []},
}


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """A repository with three roles, one of which has a second scenario."""
    write(tmp_path / "tests/molecule/platforms.yml", ROWS)
    for role in ("beat", "flower", "redis"):
        write(tmp_path / f"roles/{role}/molecule/default/molecule.yml", None)
    write(tmp_path / "roles/redis/molecule/rotated/molecule.yml", {"provisioner": {"inventory": {}}})
    return tmp_path


def write(path: Path, document: object) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(yaml.safe_dump(document, sort_keys=False), encoding="utf-8")


def named(runs: Iterable[Run]) -> list[str]:
    return [str(run) for run in runs]


def test_default_scenarios_run_on_all_platforms_and_others_where_options_do(root: Path) -> None:
    found = molecule_scenarios.choose("redis", root=root)
    assert named(found) == [
        "redis/default on old-systemd",
        "redis/default on new-noinit",
        "redis/default on next-systemd",
        "redis/rotated on new-noinit",
    ]
    assert [run.may_fail for run in found] == [False, False, True, False]


def test_a_scenario_may_name_its_platforms(root: Path) -> None:
    names = {"group_vars": {"all": {"scenario_platforms": ["far-systemd"]}}}
    write(root / "roles/redis/molecule/rotated/molecule.yml", {"provisioner": {"inventory": names}})
    assert named(molecule_scenarios.choose("redis", "rotated", root=root)) == ["redis/rotated on far-systemd"]


def test_a_scenario_that_names_an_unknown_platform_is_refused(root: Path) -> None:
    names = {"group_vars": {"all": {"scenario_platforms": ["nowhere"]}}}
    write(root / "roles/redis/molecule/rotated/molecule.yml", {"provisioner": {"inventory": names}})
    with pytest.raises(StackError, match=r"roles/redis/molecule/rotated/molecule.yml names no platform"):
        molecule_scenarios.every(root)


def test_the_quick_choice_leaves_out_roles_that_run_in_each_stack(root: Path) -> None:
    assert named(molecule_scenarios.quick(root)) == ["redis/default on old-systemd"]


def test_the_quick_choice_is_spread_over_platforms() -> None:
    found = molecule_scenarios.quick()
    assert {run.role for run in found} == set(molecule_scenarios.QUICK)
    assert len({run.platform for run in found}) == len(found)


def test_a_platform_may_be_one_on_which_it_does_not_run_by_itself(root: Path) -> None:
    assert named(molecule_scenarios.choose("beat", platform="far-systemd", root=root)) == [
        "beat/default on far-systemd"
    ]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ({"role": "beet"}, "no role `beet`; known: `beat`, `flower`, `redis`"),
        ({"role": "beat", "scenario": "rotated"}, "no scenario `rotated`; known: `default`"),
        ({"platform": "amiga"}, "no platform `amiga`"),
    ],
)
def test_a_wrong_word_is_answered_with_the_right_ones(
    root: Path, words: dict[str, str], message: str
) -> None:
    with pytest.raises(StackError, match=message):
        molecule_scenarios.choose(**words, root=root)


def heard(*lines: str, code: int = 0, may_fail: bool = False) -> Outcome:
    outcome = Outcome(Run("redis", "default", "trixie-systemd", may_fail), Path("x.log"))
    for line in lines:
        outcome.hear(line, lambda text: None)
    outcome.end(code)
    return outcome


def step(name: str, *last: str) -> list[str]:
    return [
        f"INFO     [default > {name}] {text}" for text in ("Executing", *(last or ["Executed: Successful"]))
    ]


@pytest.mark.parametrize("destroyed", ["Executed: Successful", "Skipping, '--destroy=never' requested."])
def test_steps_that_went_well_pass(destroyed: str) -> None:
    assert heard(*step("create"), *step("verify"), *step("destroy", destroyed)).row[-1] == "passed"


@pytest.mark.parametrize("last", ["Executed: Failed", "Failed", "Ansible return code was 2"])
def test_a_failed_step_is_named_and_what_came_after_it_is_not_shown(last: str) -> None:
    cleanup = step("cleanup", "Executed: Missing playbook")
    outcome = heard(*step("create"), "why", *step("converge", last), *cleanup, "recap", code=2)
    assert outcome.row[-1] == "converge failed"
    assert "why" in outcome.fault.log and "recap" not in outcome.fault.log
    assert outcome.fault.hint.startswith(
        "./inv molecule redis --scenario default --platform trixie-systemd --keep"
    )


def test_a_step_without_its_playbook_fails() -> None:
    assert heard(*step("prepare", "Executed: Missing playbook"), *step("check")).failed == "prepare"


def test_a_scenario_without_tests_fails() -> None:
    assert heard(*step("verify", "Skipping, no tests found.", "Executed: Successful")).failed == "verify"


def test_an_error_before_the_first_step_fails() -> None:
    assert heard("CRITICAL Failed to validate molecule.yml", code=1).failed == "start"


def test_a_failure_that_is_allowed_is_told() -> None:
    assert heard(*step("create", "Failed"), code=1, may_fail=True).row[-1] == "create failed, allowed"
