"""Which releases of RabbitMQ can open the data of which others."""

from __future__ import annotations

from ..version import Version, numbers

# {series: the oldest releases of other series whose data it opens}, as RabbitMQ's page docs/upgrade has it;
# that of 4.4 by the feature flags that its source requires.
OPENS = {
    "4.4": ["4.3", "4.2"],
    "4.3": ["4.2"],
    "4.2": ["4.1", "4.0", "3.13"],
    "4.1": ["4.0", "3.13"],
    "4.0": ["3.13"],
    "3.13": ["3.12"],
    "3.12": ["3.11.18"],
    "3.11": ["3.10"],
}
NEWEST = max(OPENS, key=numbers)


def upgrade_refusal(before: str, after: str) -> str:
    """Why release `after` cannot open the data of release `before`; "" when it can, or that is unknown.

    Within a series only a downgrade is refused. A series that is newer than the table is assumed to open the
    data of the newest series in the table.
    """
    old, new = numbers(before), numbers(after)
    if not old or not new:
        return ""
    if new < old:
        return (
            f"RabbitMQ {after} is older than {before}, which wrote the existing data: RabbitMQ does not "
            "support downgrades"
        )
    series = ".".join(map(str, new[:2]))
    newest = numbers(NEWEST)
    opened = OPENS.get(series, [NEWEST] if new[:2] > newest else [])
    if new[:2] == old[:2] or old[:2] > newest or any(_opens(step, old) for step in opened):
        return ""
    opens = f"{series} can open the data of {' or '.join(opened) or 'no other'}"
    return f"RabbitMQ {after} cannot open the existing data of {before}: {opens}"


def _opens(oldest: str, old: Version) -> bool:
    """Whether release `old` has the same series as `oldest` and is not older."""
    return numbers(oldest)[:2] == old[:2] and numbers(oldest) <= old
