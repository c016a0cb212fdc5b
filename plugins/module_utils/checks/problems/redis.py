"""Problems of Redis: what keeps it from starting, failed saves, memory, lost keys, passwords."""

from __future__ import annotations

import re
from dataclasses import replace

from ...facts.sections.redis import WRITES
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding
from ..limits import LONG, NEARLY_FULL, NEVER, SHORT, STALLED
from .service import down, server_finding, service_of

REDIS = "redis-server"
# Redis' errors for a login or a command that it refuses.
NO_RIGHT = "NOPERM"
REFUSED = ("WRONGPASS", "NOAUTH", NO_RIGHT)
# Lines that end an attempt to start, successful or not.
FATAL = re.compile(
    r"can't open config file|can't open the (?:RDB|append-only|append log) file .* for reading"
    r"|Can't open the log file|Can't open or create append-only dir"
    r"|>>> '|Unresolved Configuration|Module Configuration detected|Could not create server TCP listening"
    r"|Can't handle RDB format|Short read or OOM loading DB|Bad file format reading the append only"
    r"|Unexpected end of file reading the append only|Error reading the RDB preamble"
    r"|Failed to (?:set|configure) |Fatal error|# Failed listening on port"
    r"|Ready to accept connections"
)
# Lines that follow the line with the reason.
AFTER_REASON = re.compile(
    "Failed listening on port|Fatal error loading the DB|Module Configuration detected"
    "|Unresolved Configuration"
)


def start_error(evidence: Evidence, pattern: str = "") -> str:
    """The log line on why the last start failed, "" if it does not match `pattern` or Redis runs.

    The log also has the errors of earlier starts.
    """
    if not evidence.fails(REDIS):
        return ""
    for line in reversed(evidence.log(REDIS)):
        if not FATAL.search(line) or AFTER_REASON.search(line):
            continue
        return line.strip() if re.search(pattern, line) and "Ready to accept" not in line else ""
    return ""


READ_ONLY = "append-only dir .*: Read-only file system|>>> 'dir \"?/(?:home|root|run/user)/"
UNREADABLE = (
    "Can't handle RDB format|Short read or OOM loading DB|Bad file format reading the append only"
    "|Unexpected end of file reading the append only|Wrong signature trying to load"
    "|Error reading the RDB preamble"
)


def configuration_invalid(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis refuses a line of redis.conf."""
    log_line = start_error(evidence, ">>> '(?!dir )")
    if not log_line:
        return None
    line = log_line.partition(">>> ")[2]
    return Finding(f"Redis refuses the line {line} of its configuration", (log_line,))


def file_owner(stack: Stack, evidence: Evidence) -> Finding | None:
    """A file that Redis must read, or the log that it must write, belongs to another account."""
    log_line = start_error(
        evidence, r"can't open (?:config|the .*) file .*: Permission denied|Can't open the log file"
    )
    if not log_line:
        return None
    wrong = evidence.drift("redis", "file", "tree", "directory")
    return Finding(
        wrong[0] if wrong else "Redis has no permission to read a file that it needs to start", (log_line,)
    )


def bind_unavailable(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis is configured to listen on an address that the machine does not have."""
    log_line = start_error(evidence, "bind: Cannot assign requested address")
    address = re.search(r"listening socket (\S+): bind", log_line)
    if not log_line or not address:
        return None
    return Finding(
        f"Redis cannot listen on {address[1]}, an address that this machine does not have", (log_line,)
    )


def data_unreadable(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis' data is damaged, or was written by a newer version."""
    log_line = start_error(evidence, UNREADABLE)
    if not log_line:
        return None
    return Finding(
        f"Redis cannot load its data: {log_line.partition(' # ')[2].partition(':')[0] or log_line}",
        (log_line,),
    )


def sandbox_dir(stack: Stack, evidence: Evidence) -> Finding | None:
    """The sandbox of Redis' systemd unit makes its data directory read-only or hides it."""
    log_line = start_error(evidence, READ_ONLY)
    if not log_line and evidence.runs(REDIS):
        failed = evidence.redis.cannot_save
        log_line = evidence.last_line(REDIS, "for saving: Read-only file system") if failed else ""
    if not log_line:
        return None
    effect = (
        "makes Redis' data directory read-only" if "Read-only" in log_line else "hides Redis' data directory"
    )
    return Finding(f"the sandbox of the systemd unit {effect}", (log_line,))


MIB = 2**20
# With a lower limit of open files, Redis and RabbitMQ refuse connections even in a small stack.
FEW_FILES = 1024


def server_down(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis does not run, crashes again and again, or gives no answer."""
    fault = "" if evidence.redis.code in REFUSED else evidence.redis.fault
    if "loading" in fault.lower() and not evidence.fails(REDIS):
        # That may take minutes, and would begin anew after a restart.
        command = "./inv logs redis   # wait until it is ready"
        return Finding(fault, service=REDIS, command=command, by_hand=True, patience=LONG)
    if fault and REDIS in stack.managed:
        return Finding(fault, service=REDIS, unless=(REDIS,), by_hand=True, patience=STALLED)
    found = down(evidence, REDIS)
    return found or server_finding(evidence, REDIS, fault, is_closed=False)


def rdb_permission(stack: Stack, evidence: Evidence) -> Finding | None:
    """The last save or start failed because Redis' data directory belongs to another account."""
    settings = evidence.redis_details.settings
    wrong = evidence.drift(re.escape(settings.get("dir") or "/redis"), "directory", "tree")
    log_line = evidence.last_line(REDIS, "for saving: Permission denied")
    if evidence.fails(REDIS) and not log_line:
        log_line = start_error(
            evidence, r"append-only dir .*: Permission denied|>>> 'dir .*|chdir.*Permission denied"
        )
    return Finding(wrong[0], (log_line,)) if wrong and log_line else None


def misconf(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis refuses writes because its last save failed."""
    if not (failed := evidence.redis.failed_writes):
        return None
    log_line = evidence.last_line(
        REDIS, "for saving:|Can't save in background|Error writing to the AOF|[Ss]hort write"
    )
    wrong = f"Redis refuses writes: its last {WRITES[failed[0]]} failed ({failed[0]}:err)"
    return Finding(wrong, (log_line,), service=REDIS)


def overcommit(stack: Stack, evidence: Evidence) -> Finding | None:
    """A save failed because the kernel's overcommit setting did not allow Redis to fork."""
    log_line = evidence.last_line(REDIS, "Can't save in background: fork: Cannot allocate memory")
    failed = evidence.redis.cannot_save
    setting = evidence.system.overcommit
    if not log_line or not failed or setting == "1":
        return None
    return Finding(
        f"Redis cannot fork to save: vm.overcommit_memory is {setting or 'unknown'}, not 1", (log_line,)
    )


def out_of_memory(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis has reached its memory limit and refuses every write, or it soon will."""
    used, most = evidence.redis.memory.used_memory, evidence.redis.memory.maxmemory
    if not most or used <= NEARLY_FULL * most or evidence.redis.memory.maxmemory_policy != "noeviction":
        return None
    is_full, is_own = used >= most, REDIS not in stack.managed and not stack.found
    is_changed = bool(evidence.drift("", "settings"))
    limit = "`redis_max_memory`" if is_own and not is_changed else "maxmemory"
    sizes = f"it uses {used / MIB:.1f} MiB, and {limit} allows {most / MIB:.1f} MiB"
    found = Finding(
        f"Redis {'has no room' if is_full else 'is nearly full, and may refuse large values'}: {sizes}",
        (f"used_memory:{used}", f"maxmemory:{most}"), service=REDIS, harmless=not is_full,
        patience=SHORT if is_full else LONG,
    )  # fmt: skip
    # The fix only undoes a limit that was set by hand.
    if is_changed:
        return found
    more = "raise `redis_max_memory` in your group_vars" if is_own else "raise this server's `maxmemory`"
    command = f"{more}, or shorten the application's `result_expires`; then: ./inv up"
    return replace(found, command=command, by_hand=True)


def eviction(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis may evict keys, such as results of tasks, when its memory is full."""
    policy = evidence.redis.memory.maxmemory_policy
    if REDIS in stack.managed and policy.startswith("allkeys"):
        lost = "results" if stack.has_amqp else "tasks and results"
        wrong = f"Redis may evict {lost}: maxmemory-policy is `{policy}`"
        # `doctor` and `status` name it; a provider's standing setting is nothing to wake anybody for.
        return Finding(wrong, harmless=True, by_hand=True, patience=NEVER)
    # A policy that the inventory declares is no problem; `smoke` warns of its risk.
    if policy in ("", "noeviction") or not evidence.drift("", "settings"):
        return None
    evicted = evidence.redis_details.info.get("evicted_keys", "?")
    return Finding(
        f"Redis may evict results: maxmemory-policy is `{policy}`, not `noeviction`",
        (f"evicted_keys:{evicted}", f"maxmemory:{evidence.redis.memory.maxmemory}"),
        service=REDIS,
    )


def fd_limit(stack: Stack, evidence: Evidence) -> Finding | None:
    """The limit of open files of Redis or RabbitMQ is so low that it refuses clients."""
    for process in evidence.processes:
        service = service_of(process)
        server = process.name.startswith(("redis-server", "valkey-server", "beam"))
        if server and service in evidence.services and 0 < process.files < FEW_FILES:
            log_line = evidence.last_line(service, "maxclients has been reduced|Too many open files|emfile")
            return Finding(
                f"{service} may open only {process.files} files, and every client needs one", (log_line,)
            )
    return None


def auth(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis refuses the stack's password, or a command of either depth."""
    code, endpoint = evidence.redis.code or evidence.redis_details.code, stack.endpoints.redis
    if code not in REFUSED:
        return None
    server = f"Redis at {endpoint.host}:{endpoint.port}"
    said = (evidence.redis.fault or evidence.redis_details.fault,)
    if code == NO_RIGHT:
        wrong = f"{server} accepts the stack's password, but refuses one of its commands ({code})"
        return Finding(wrong, said, service=REDIS, why="the stack's user lacks a right in Redis' ACL")
    return Finding(f"{server} refuses the stack's password ({code})", said, service=REDIS)


def password_missing(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis accepts clients without a password."""
    answer = evidence.redis_details
    if not answer.open or stack.default_logins:
        return None
    bind, mode = (answer.settings.get(name, "?") for name in ("bind", "protected-mode"))
    return Finding(
        "Redis accepts clients without a password",
        ("ACL GETUSER default: nopass", f"bind {bind}, protected-mode {mode}"),
        service=REDIS,
    )


def compromised(stack: Stack, evidence: Evidence) -> Finding | None:
    """Redis saves its data where other programs execute or trust files, as attackers make it do."""
    signs = [
        str(suspicion["message"])
        for suspicion in evidence.facts.suspicions
        if "Redis" in str(suspicion["message"])
    ]
    return Finding(signs[0], tuple(signs[1:])) if signs else None
