"""What a diff shows of a changed file."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.changes import Changes, coming_removal
from ansible_collections.rabbitry.stack.plugins.module_utils.services import launchd, supervisord, systemd
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service


def test_a_packed_program_is_not_printed() -> None:
    changes = Changes(check=True)
    changes.make("/opt/rabbitry/libexec/backup", "old\n", "UEsDBBQ\n" * 100_000, lambda: None)
    (diff,) = changes.diff
    assert (diff["before"], diff["after"]) == ("old\n", "(800000 characters, not shown)\n")


@pytest.mark.as_linux
@pytest.mark.parametrize("supervisor", [systemd, supervisord, launchd])
def test_the_command_of_a_users_program_is_not_printed_and_its_change_is_seen(supervisor) -> None:
    before, after = (
        supervisor.render(Service(name="stack-program-web", command=("/bin/serve", token), user="celery"))
        for token in ("sesame1", "sesame2")
    )
    changes = Changes(check=True)
    changes.make("/etc/units/stack-program-web", before, after, lambda: None)
    (diff,) = changes.diff
    assert "sesame" in before and "sesame" not in str(diff) and diff["before"] != diff["after"]


def test_a_removal_is_announced_in_one_sentence_for_each_application() -> None:
    assert coming_removal([], "web1") == []
    assert coming_removal(["celery_app-shop", "celery_worker-shop", "watch"], "web1") == [
        "`up` removes what the inventory no longer has of `shop` on web1: releases and configuration, "
        "workers and programs",
        "`up` removes what the inventory no longer has of the stack on web1: the watcher",
    ]
