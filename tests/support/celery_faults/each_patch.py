"""The tests of the patches that each release of Celery must pass."""

from __future__ import annotations

import pytest

from tests.support.celery_faults import cases
from tests.support.celery_faults.cases import FAULTS

# {patch that only quorum queues need: the first Celery without its fault}
FOR_QUORUM = {
    **dict.fromkeys(("short_countdowns", "retry_queue", "quorum_prefetch"), (6,)),
    "missing_queues": (5, 6),
    "retry_headers": (5, 6, 3),
}
FIXED_IN = {**FOR_QUORUM, "running_tasks": (5, 6, 3)}


class EachPatch:
    """What every Celery must pass; the file of a subclass has the fixture `python`."""

    @pytest.fixture(scope="class")
    @classmethod
    def told(cls, python, tmp_path_factory):
        return cases.play(python, tmp_path_factory.mktemp("patches"), cases.CASES)

    @pytest.mark.parametrize("name", FAULTS)
    def test_a_patch_is_applied_where_its_fault_is_and_ends_it(self, told, name):
        without, patched = told[f"{name} off"], told[name]
        assert name not in without["applied"]
        if name in ("delayed_delivery", "exact_bindings") and patched["celery"] < [5, 5]:
            assert without["seen"] == "no such step" and name not in patched["applied"]
        elif name in FOR_QUORUM and patched["celery"] < [5, 5]:
            assert name not in patched["applied"]
        elif name in FIXED_IN and not (5, 3) <= tuple(patched["celery"]) < FIXED_IN[name]:
            assert without["seen"] == FAULTS[name][1] and name not in patched["applied"]
        else:
            assert (without["seen"], patched["seen"]) == FAULTS[name]
        assert [line for line in patched["log"] if "hint:" in line] == []

    @pytest.mark.parametrize("scene", cases.SENDS)
    def test_a_send_waits_only_in_a_worker_and_as_the_application_allows(self, told, scene):
        assert told[scene]["seen"] == cases.SENDS[scene]

    def test_no_countdown_task_stays_with_a_lost_host(self, told):
        assert told["lost_host"]["seen"] == [20, 0]

    def test_a_rabbitmq_that_cannot_reuse_a_tag_gets_new_ones(self, told):
        assert told["lost_host, RabbitMQ 3.10"]["seen"][0] == 20

    def test_the_prefetch_falls_again_as_countdown_tasks_end(self, told):
        most, in_the_end, cancelled = told["backlog_after_countdowns"]["seen"]
        assert most <= 16 and (in_the_end, cancelled) == (8, 0)

    def test_only_a_task_waits_for_its_confirm(self, told):
        assert told["unconfirmed_events"]["seen"] == [False, False, True]

    def test_a_spawned_child_waits_for_redis_and_a_web_server_does_not(self, told):
        assert told["spawned_child"]["seen"] == ["lost", "stored"]

    def test_no_worker_waits_for_redis_if_the_application_forbids_retries(self, told):
        assert told["no retries"]["seen"] == ["lost"] * 3

    def test_a_refused_task_is_still_an_error(self, told):
        assert told["refused_messages"]["seen"] == ["", "tasks"]

    def test_a_class_in_broker_transport_is_still_lost_in_a_failover(self, told):
        """Otherwise that setting could replace the patch `refused_commands`."""
        assert told["own_transport"]["seen"] == [True, False]

    def test_a_worker_that_stops_sends_the_events_that_have_gathered(self, told):
        assert told["last_events"]["seen"] == [0, 1]

    def test_redis_has_no_dead_letters_and_a_task_that_always_kills_its_child_fails(self, told):
        why = "given up after 20 returns to the queue"
        assert told["redis"]["seen"] == [20, [["a", why]]]
        assert f"Task shop.leak[a] {why}" in told["redis"]["log"]

    def test_the_loader_gives_its_defaults_at_each_reading_of_settings(self, told):
        assert told["settings_read_twice"]["seen"] == [["default", "tasks"], ["math", "tasks"]]

    def test_no_import_brings_a_patch(self, told):
        assert (told["only_settings"]["seen"], told["only_settings"]["applied"]) == ([], [])
