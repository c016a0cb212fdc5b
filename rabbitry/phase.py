"""A part of a command's run, and the line that tells how it has ended."""

from __future__ import annotations

from dataclasses import dataclass, field

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some


@dataclass
class Phase:
    """A part of a run, which is printed as one line; phases without a task are not printed."""

    name: str
    began: float
    seconds: float = 0.0
    in_turn: bool = False
    """Whether the hosts of this play come one after another, so that the line must name them."""
    is_dry: bool = False
    is_inner: bool = False
    hosts: dict[str, None] = field(default_factory=dict)
    """The hosts with results, in their order."""
    task: str = ""
    results: int = 0
    changed: int = 0
    failed: int = 0
    failure: str = "failed"
    """The line's last word if a task has failed."""
    remark: str = ""
    """A text that replaces the number of changes."""
    is_unproven: bool = False
    """Whether it has neither failed nor succeeded."""
    after: BaseException | None = None
    """The interruption that was being handled when it began."""

    @property
    def title(self) -> str:
        """The phase's name, with its hosts if they come one after another."""
        return f"{self.name}: {some(self.hosts, 1)}" if self.in_turn and self.hosts else self.name

    @property
    def mark(self) -> str:
        return "x" if self.failed else "?" if self.is_unproven else "+" if self.changed else "="

    @property
    def verdict(self) -> str:
        if self.failed:
            return self.failure
        if self.remark:
            return self.remark
        return f"{self.changed} {self.change}" if self.changed else "unchanged"

    @property
    def change(self) -> str:
        return "would change" if self.is_dry else "changed"

    def __str__(self) -> str:
        return f"{self.mark} {self.title:<24} {self.seconds:6.1f} s  {self.verdict}"
