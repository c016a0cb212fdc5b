"""Decides whether a task fails clearly more often than it did, for the alerts; `deploy` shares the limits."""

from __future__ import annotations

from .sequential import Share, chance

# Fewer failures, or a smaller rise of their share, are never clearly worse.
LEAST_FAILURES = 3
LEAST_RISE = 0.1
# How likely it may be that an unchanged task looks so bad at one look. Each task is looked at many times.
CHANCE = 1e-6
# A task is taken to have had at least this share of failures, and a task without a past the second one.
LEAST_SHARE = 0.02
SHARE_OF_NEW = 0.1


def is_clearly_worse(before: Share, now: Share) -> bool:
    """Whether the share of failures has risen by much, and by more than chance explains.

    The past gets one more success, or nine if the task has never failed. Many earlier runs are worth no more
    than a thousand.
    """
    if now.bad < LEAST_FAILURES or now.part - before.part < LEAST_RISE:
        return False
    weight = 1000 / max(1000, before.runs)
    good = round((before.runs - before.bad) * weight + (1 if before.bad else 1 / SHARE_OF_NEW - 1))
    bad = round(max(before.bad * weight, good * LEAST_SHARE / (1 - LEAST_SHARE) - 1))
    return chance(Share(bad, bad + good), now) < CHANCE
