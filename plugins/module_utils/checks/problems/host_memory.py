"""Problems of a host's memory: little is left, or the kernel has killed a service."""

from __future__ import annotations

from ...facts.sections.host import Kill
from ...messages.durations import rough
from ...messages.phrases import counted
from ...stack.model import BACKEND, Stack
from ..evidence import Evidence
from ..finding import Finding
from ..limits import AT_ONCE, RECENT_KILL, STALLED, is_short_of_memory

MIB = 1024 * 1024


def low_memory(stack: Stack, evidence: Evidence) -> Finding | None:
    """Little memory is left, although caches and free swap count as left."""
    memory = evidence.status.memory
    if not is_short_of_memory(memory.available, memory.total):
        return None
    wrong = f"memory is short: {memory.available // MIB:,} of {memory.total // MIB:,} MiB are left"
    users = [f"{name} ({size // MIB:,} MiB)" for name, size in memory.users.items()]
    wrong += f"; most is used by {', '.join(users)}" if users else ""
    is_redis = next(iter(memory.users), "") == BACKEND and not evidence.redis.memory.maxmemory
    lines = ("Redis has no memory limit, and keeps each result until it expires",) if is_redis else ()
    return Finding(wrong, lines, own=True, harmless=True, patience=STALLED)


def oom_kill(stack: Stack, evidence: Evidence) -> list[Finding]:
    """In the last hour the kernel has killed a process of a service, which nobody has restarted since."""
    memory = evidence.status.memory
    # In a container the kernel's count may be that of the whole machine.
    is_likely = memory.are_kills_own or memory.was_short
    kills = [kill for kill in memory.killed if (kill.is_sure or is_likely) and _counts(kill, evidence)]
    found = []
    for service in dict.fromkeys(kill.service for kill in kills):
        own = [kill for kill in kills if kill.service == service]
        last = max(own, key=lambda kill: kill.time)
        when = f"{rough(max(0.0, evidence.time - last.time))} ago"
        when += f", {len(own)} times in the last hour" if len(own) > 1 else ""
        lines: tuple[str, ...] = ()
        if last.is_sure:
            wrong = f"the kernel killed a process of {service} for lack of memory {when}"
        else:
            wrong = f"{service} was killed {when}, probably by the kernel for lack of memory"
            lines = (kill_count(evidence),)
        reason = evidence.service(service).reason
        # It may have come back, and have ended for another reason since.
        is_cause = evidence.fails(service) and (not reason or is_kill(reason))
        found.append(Finding(wrong, lines, service=service, harmless=not is_cause, patience=AT_ONCE))
    return found


def is_kill(reason: str) -> bool:
    """Whether the reason in a service's state is that of a kill, in the words of any supervisor."""
    return any(words in reason for words in ("signal 9", "SIGKILL", "status 137", "oom-kill"))


def kill_count(evidence: Evidence) -> str:
    """A line that says how many processes the kernel has killed; "" if it has killed none."""
    memory = evidence.status.memory
    where = "" if memory.are_kills_own else ", in this container or outside of it"
    kills = counted(memory.kills, "out-of-memory kill")
    return f"the kernel has counted {kills} since boot{where}" if memory.kills else ""


def _counts(kill: Kill, evidence: Evidence) -> bool:
    """Whether a kill is recent, and no user has stopped or restarted its service since."""
    state = evidence.service(kill.service)
    was_restarted = state.since > kill.time and not state.restarts
    is_in_service = kill.service in evidence.services and not evidence.was_stopped(kill.service)
    return is_in_service and not was_restarted and evidence.time - kill.time < RECENT_KILL
