"""Works out durations, and writes them for people."""

from __future__ import annotations

# A service is in a crash loop after this many restarts, if its last process has run for fewer seconds.
CRASHES, SHORT_LIFE = 2, 20.0


def running_for(since: float, now: float) -> float:
    """The seconds for which a process has run. One that is gone has the start time 0, and is not old."""
    return now - since if since else 0.0


def age(seconds: float) -> str:
    """A duration in its two largest units: `41 s`, `3 min 12 s`, `2 h 5 min`, `9 d 1 h`."""
    rest = max(0, int(seconds))
    days, rest = divmod(rest, 86400)
    hours, rest = divmod(rest, 3600)
    minutes, rest = divmod(rest, 60)
    parts = [(days, "d"), (hours, "h"), (minutes, "min"), (rest, "s")]
    first = next((index for index, (count, _) in enumerate(parts) if count), 3)
    return " ".join(f"{count} {unit}" for count, unit in parts[first : first + 2] if count) or "0 s"


def rough(seconds: float) -> str:
    """A duration in one unit: `41 s`, `3 min`, `2 h`, `9 d`."""
    for unit, length, below in (("s", 1, 100), ("min", 60, 100), ("h", 3600, 48)):
        if round(seconds / length) < below:
            return f"{max(0.0, seconds) / length:.0f} {unit}"
    return f"{seconds / 86400:.0f} d"


def brief(seconds: float) -> str:
    """A measured duration as short text: `4 ms`, `1.2 s`, and from 10 s on as `rough` writes it."""
    if seconds < 0.9995:
        return f"{max(0.0, seconds) * 1000:.0f} ms"
    return f"{seconds:.1f} s" if seconds < 9.95 else rough(seconds)
