"""The facts about a failing service as all commands and the alerts show them, and the hint that follows."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TypedDict

from ..host.obstacles import Obstacle
from ..messages.phrases import shortened
from ..records.ledger_entry import PERMISSIONS, Difference

UP, FIX_PERMISSIONS = "./inv up", "./inv fix permissions"
# The reasons of a finding whose hint follows from the facts.
IN_THE_WAY = "something that Rabbitry did not set up prevents the service from starting"
DIFFERS = "the host differs from what the inventory declares"
# The differences inside a server that runs. Its problems have fixes that need no restart.
LIVE = ("settings", "definitions", "plugins", "data")
# So many differences, and so many obstacles, are shown.
MOST = 4
# The label of the last line, which has the command for the whole log.
MORE = "more"


class Access(TypedDict):
    """What came of trying a service's needs as its account; `untried` says why that was not possible.

    `drop_ins` are files of others that change its unit or configuration.
    One that it has been ready with has no command.
    """

    obstacles: list[Obstacle]
    drop_ins: list[Obstacle]
    untried: str


def no_access(untried: str = "") -> Access:
    """The Access of a service for which nothing was tried."""
    return {"obstacles": [], "drop_ins": [], "untried": untried}


@dataclass(frozen=True, kw_only=True)
class Facts:
    """A service's own `error`, its `differences` and its `access`; `more` is the command for its log."""

    host: str
    error: Sequence[str] = ()
    differences: Sequence[Difference] = ()
    access: Access = field(default_factory=no_access)
    more: str = ""
    is_retried: bool = False
    """Whether its supervisor starts it again by itself."""

    def lines(self, said: str = "") -> list[str]:
        """The lines that follow the error, without the sentences that the text `said` has already."""
        added = (one["message"] for one in self.access["drop_ins"])
        sentences = dict.fromkeys([*added, *(one["why"] for one in self.differences)])
        differs = shortened((one for one in sentences if one not in said), MOST, f"{UP} --check")
        blocked = shortened((one["message"] for one in self.access["obstacles"]), MOST)
        labelled = {
            "differs": differs,
            "access": blocked,
            "not tried": [self.access["untried"]],
            MORE: [self.more if self.error else ""],
        }
        return [f"{label}: {line}" for label, lines in labelled.items() for line in lines if line]

    def advice(self) -> tuple[str, str]:
        """The hint that follows from the facts, and its reason; both are "" if they lead to none."""
        placed = [one for one in self.differences if one["kind"] not in LIVE]
        names = {one["name"] for one in placed}
        foreign = [one for one in self.access["obstacles"] if one["command"] and one["path"] not in names]
        is_explained = placed or self.access["obstacles"]
        suspects = [] if is_explained else [one for one in self.access["drop_ins"] if one["command"]]
        if removed := foreign[:MOST] or suspects:
            commands = [*dict.fromkeys(one["command"] for one in removed), UP]
            remarks = dict.fromkeys(filter(None, (one["remark"] for one in removed)))
            remark = "; ".join([f"run the `sudo` part on {self.host}", *remarks])
            return f"{' && '.join(commands)}   # {remark}", IN_THE_WAY
        # `fix permissions` reads all of a very large tree, which `up` does not, but it starts no service.
        is_of_modes = self.is_retried and {one.get("damage") for one in placed} == {PERMISSIONS}
        return (FIX_PERMISSIONS if is_of_modes else UP, DIFFERS) if placed else ("", "")
