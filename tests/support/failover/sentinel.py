"""Has Sentinel make another Redis the master."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from tests.support.wait import wait_until


def change_master(ask: Callable[..., Sequence[str]]) -> None:
    """Ask for a failover until one has ended with another master; `ask` returns a sentinel's lines.

    Sentinel gives a failover up when it does not see the chosen replica as master in time, and does not
    retry a failover that was requested by hand.
    """

    def master() -> dict[str, str]:
        lines = ask("SENTINEL", "MASTER", "stack")
        return dict(zip(lines[::2], lines[1::2], strict=True))

    def changed() -> bool:
        now = master()
        assert "failover_in_progress" not in now["flags"], "a failover is in progress"
        if now["ip"] != before:
            return True
        raise AssertionError(f"the last request was answered with {ask('SENTINEL', 'FAILOVER', 'stack')}")

    before = master()["ip"]
    wait_until(changed, 90, "another one is master")
