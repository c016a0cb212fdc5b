"""What a diff shows of a changed file."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.changes import Changes


def test_a_packed_program_is_not_printed() -> None:
    changes = Changes(check=True)
    changes.make("/opt/rabbitry/libexec/backup", "old\n", "UEsDBBQ\n" * 100_000, lambda: None)
    (diff,) = changes.diff
    assert (diff["before"], diff["after"]) == ("old\n", "(800000 characters, not shown)\n")
