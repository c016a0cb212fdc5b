"""Who changes a host: one run at a time, known from its begin to its end, and not for ever."""

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run, ledger, seal
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger

ANNA = {"verb": "up", "user": "anna", "machine": "laptop", "checkout": "/home/anna/stack"}
BOB = {"verb": "deploy", "user": "bob", "machine": "desk", "checkout": "/home/bob/stack"}


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """Ledgers of a host that was set up."""
    root = tmp_path / "ledger"
    seal.seal("local", "abc", root)
    return root


def known(root: Path) -> dict[str, Any]:
    return {key: one for key, one in current_run.last(root).items() if key in ("verb", "user", "at_work")}


def cut_off(root: Path) -> None:
    """The run's machine is gone since long."""
    long_ago = time.time() - current_run.PATIENCE - 1
    os.utime(root / ledger.RUN, (long_ago, long_ago))


def test_a_run_is_known_until_the_host_is_as_the_inventory_says(root: Path) -> None:
    assert current_run.last(root) == {}
    current_run.begin(ANNA, root)
    assert known(root) == {"verb": "up", "user": "anna", "at_work": True}
    assert seal.current(root) == {} and ledger.load_all(root) == []
    current_run.done(ANNA, root)
    assert current_run.last(root) == {}


def test_a_second_run_is_refused_until_the_first_has_left(root: Path) -> None:
    current_run.begin(ANNA, root)
    for whole in (True, False):
        with pytest.raises(current_run.Busy) as refused:
            current_run.begin(BOB, root, whole=whole)
        assert refused.value.run["user"] == "anna"
    current_run.leave(BOB, root)
    assert known(root)["at_work"]
    current_run.leave(ANNA, root)
    assert known(root) == {"verb": "up", "user": "anna", "at_work": False}  # it did not end well
    current_run.begin(BOB, root)


def test_the_same_checkout_goes_on_at_once_and_others_by_force(root: Path) -> None:
    current_run.begin(ANNA, root)
    current_run.begin(ANNA | {"verb": "down"}, root, whole=False)
    current_run.begin(BOB, root, force=True)
    assert known(root)["user"] == "bob"
    current_run.done(ANNA, root)
    assert known(root)["user"] == "bob"  # it was taken over


def test_a_run_that_was_cut_off_keeps_nobody_away_for_ever(root: Path) -> None:
    current_run.begin(ANNA, root)
    cut_off(root)
    assert known(root) == {"verb": "up", "user": "anna", "at_work": False}
    current_run.begin(BOB, root)


def test_what_a_run_records_says_that_it_is_at_work(root: Path) -> None:
    current_run.begin(ANNA, root)
    cut_off(root)
    Ledger("redis", root).save()
    assert known(root)["at_work"]


def test_another_change_leaves_seal_and_what_is_unfinished(root: Path) -> None:
    current_run.begin(BOB, root, whole=False)
    assert seal.current(root)
    current_run.done(BOB, root)  # a deployment seals the host before its end as well
    assert known(root)["at_work"]
    current_run.leave(BOB, root)
    assert current_run.last(root) == {}
    current_run.begin(ANNA, root)
    current_run.leave(ANNA, root)
    current_run.begin(BOB, root, whole=False)
    current_run.leave(BOB, root)
    assert known(root) == {"verb": "up", "user": "anna", "at_work": False}


def test_directories_that_a_first_run_makes_are_in_a_ledger(tmp_path: Path) -> None:
    root = tmp_path / "state/ledger"
    current_run.begin(BOB, root, whole=False)
    assert not root.exists()
    current_run.begin(ANNA, root)
    made = [entry["name"] for entry in Ledger(current_run.OWNER, root).entries if entry["created"]]
    assert made == [str(root.parent), str(root)]


@pytest.mark.parametrize("text", ["", "{", "[]", '{"schema": 1}', '{"at_work": 1}'])
def test_a_damaged_note_says_nothing(root: Path, text: str) -> None:
    (root / ledger.RUN).write_text(text)
    assert current_run.last(root) == {}


def test_the_mark_of_a_command_lives_only_while_that_command_renews_it(root: Path) -> None:
    def unrenewed() -> None:
        then = time.time() - current_run.LEASE - 1
        os.utime(root / ledger.RUN, (then, then))

    current_run.begin(BOB, root, whole=False)
    unrenewed()
    assert known(root)["at_work"], "nobody renews the mark of a plain playbook"
    current_run.begin({**BOB, "lease": current_run.LEASE}, root, whole=False)
    unrenewed()
    current_run.renew(ANNA, root)
    assert known(root) == {"verb": "deploy", "user": "bob", "at_work": False}
    current_run.renew(BOB, root)
    assert known(root)["at_work"]
    current_run.leave(BOB, root)
    current_run.renew(BOB, root)
    assert current_run.last(root) == {}


def test_a_deployment_that_ends_with_a_broken_seal_can_be_repeated(root: Path) -> None:
    sealed, after_failure = seal.current(root), {**BOB, "verb": "up"}
    current_run.begin(BOB, root, whole=False)
    current_run.done(BOB, root)
    ledger.unseal(root)
    current_run.leave(after_failure, root)
    assert current_run.seal_in_force(root) == sealed
    assert known(root) == {"verb": "deploy", "user": "bob", "at_work": False}
    current_run.begin(BOB, root, whole=False)
    current_run.leave(BOB, root)
    assert current_run.seal_in_force(root) == {} == current_run.last(root)


def test_a_seal_that_up_has_broken_is_in_force_for_no_deployment(root: Path) -> None:
    current_run.begin(BOB, root, whole=False)
    current_run.begin(ANNA, root, force=True)
    current_run.begin(BOB, root, whole=False, force=True)
    assert current_run.seal_in_force(root) == {}
