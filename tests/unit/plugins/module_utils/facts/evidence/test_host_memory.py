"""What a Linux host's files say of its memory, and what the checks make of that."""

from __future__ import annotations

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence import host_memory
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.host import Kill
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.sections.services import ServiceState
from ansible_collections.rabbitry.stack.plugins.module_utils.from_json import as_data

from tests.unit.shared.evidence.typed import built, status_evidence
from tests.unit.shared.stack.stack_document import stack

MIB, NOW = 2**20, 1_800_000_000.0
REDIS = "redis-server"
RUNNING = {"running": True, "state": "running", "pid": 20, "since": NOW - 200, "restarts": 1}
CRASHING = {"running": False, "state": "crashing", "restarts": 3, "reason": "killed by signal 9"}
CONTAINER = {".dockerenv": ""}


@pytest.fixture(autouse=True)
def on_linux(monkeypatch):
    monkeypatch.setattr("platform.system", lambda: "Linux")
    monkeypatch.setattr(host_memory.processes, "is_darwin", lambda: False)
    monkeypatch.setattr(host_memory, "_killed", lambda _: iter(()))


def meminfo(total, available, swap=0, shared=0):
    sizes = {"MemTotal": total, "MemFree": 9, "MemAvailable": available, "SwapFree": swap, "Shmem": shared}
    return {"proc/meminfo": "".join(f"{name}:   {size * 1024} kB\n" for name, size in sizes.items())}


def limited(caches, version=2):
    """A container of 1 GiB on a large machine, which is full."""
    names = ("memory.max", "memory.current", "memory.stat")
    if version == 1:
        names = ("memory/memory.limit_in_bytes", "memory/memory.usage_in_bytes", "memory/memory.stat")
    prefix = "total_" if version == 1 else ""
    stat = f"{prefix}active_file {caches * MIB // 2}\n{prefix}inactive_file {caches * MIB // 2}\n"
    texts = dict(zip(names, (str(1024 * MIB), str(1020 * MIB), stat), strict=True))
    return meminfo(64000, 50000, swap=8000) | {f"sys/fs/cgroup/{name}": text for name, text in texts.items()}


def process(pid, name, parent, size):
    stat = f"{pid} ({name}) S {parent} {'0 ' * 20}"
    return {
        f"proc/{pid}/stat": stat,
        f"proc/{pid}/cmdline": name,
        f"proc/{pid}/status": f"RssAnon:\t{size * 1024} kB\n",
    }


def collected(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return as_data(host_memory.collect({REDIS: built(ServiceState, RUNNING)}, root))


def findings(memory, redis=RUNNING):
    status = {"host": "localhost", "time": NOW, "services": {REDIS: redis}, "memory": memory}
    found = judge_of(stack()).findings([status_evidence(status)])
    return {finding.slug: finding for finding in found}


@pytest.mark.parametrize(
    ("files", "is_short"),
    [
        pytest.param(meminfo(976, 450), False, id="small server"),
        pytest.param(meminfo(976, 120), True, id="small server that is filling"),
        pytest.param(meminfo(976, 120, swap=1000), False, id="free swap"),
        pytest.param(meminfo(64000, 2000), False, id="large shared host"),
        pytest.param(meminfo(64000, 300), True, id="large host that is full"),
        pytest.param(
            meminfo(4000, 300)
            | {"proc/spl/kstat/zfs/arcstats": f"c_min   4   {MIB}\nsize   4   {2000 * MIB}\n"},
            False,
            id="cache of ZFS",
        ),
        pytest.param(limited(caches=600), False, id="container with page cache"),
        pytest.param(limited(caches=600, version=1), False, id="the same with cgroup 1"),
        pytest.param(limited(caches=40), True, id="full container"),
        pytest.param(limited(caches=40, version=1), True, id="full container with cgroup 1"),
        pytest.param({}, False, id="no /proc"),
    ],
)
def test_memory_is_short_only_when_little_can_be_freed(tmp_path, files, is_short):
    assert ("host/low_memory" in findings(collected(tmp_path, files))) == is_short


def test_the_finding_names_services_with_their_children_other_programs_and_files(tmp_path):
    files = meminfo(976, 100, shared=90) | process(20, "redis", 1, 300) | process(21, "saver", 20, 42)
    files |= process(30, "postgres", 1, 100) | process(31, "postgres", 30, 100) | process(40, "sh", 1, 1)
    assert findings(collected(tmp_path, files))["host/low_memory"].wrong == (
        "memory is short: 100 of 976 MiB are left; most is used by redis-server (342 MiB), "
        "postgres (200 MiB), files in memory, as in a tmpfs (90 MiB)"
    )


@pytest.mark.parametrize(
    ("files", "count"),
    [
        ({}, (17, True)),
        (CONTAINER, (17, False)),
        (CONTAINER | {"sys/fs/cgroup/memory.events": "oom 5\noom_kill 2\noom_group_kill 0\n"}, (2, True)),
        (
            CONTAINER | {"sys/fs/cgroup/memory/memory.oom_control": "oom_kill_disable 0\noom_kill 0\n"},
            (0, True),
        ),
    ],
)
def test_a_container_counts_its_own_kills_where_it_can(tmp_path, files, count):
    memory = collected(tmp_path, meminfo(976, 450) | {"proc/vmstat": "pgfault 9\noom_kill 17\n"} | files)
    assert (memory["kills"], memory["are_kills_own"]) == count


@pytest.mark.parametrize(("tells", "are_sure"), [(True, [True]), (False, [True, False])])
def test_a_sigkill_counts_only_where_systemd_cannot_know_of_the_kernels_kills(tells, are_sure):
    ended = {"MESSAGE_ID": host_memory.PROCESS_EXIT, "UNIT": "redis.service", "EXIT_STATUS": "9"}
    entries = [
        {"MESSAGE_ID": host_memory.OOM_KILL, "UNIT": "redis.service"},
        {"MESSAGE_ID": host_memory.OOM_KILL, "UNIT": "postgresql.service"},
        ended | {"EXIT_CODE": "killed"},
        ended | {"EXIT_CODE": "exited"},
    ]
    text = "\n".join(json.dumps(entry | {"__REALTIME_TIMESTAMP": "5000000"}) for entry in entries)
    assert [*host_memory.in_journal(text, {"redis.service": REDIS}, tells=tells)] == [
        Kill(REDIS, 5.0, is_sure) for is_sure in are_sure
    ]


def killed(ago=240, *, is_sure=True, are_own=True):
    kills = [{"service": REDIS, "time": NOW - ago - earlier, "is_sure": is_sure} for earlier in (60, 0)]
    return {"total": 976 * MIB, "available": 450 * MIB, "kills": 2, "are_kills_own": are_own, "killed": kills}


def test_a_kill_is_named_also_when_the_service_is_back():
    assert findings(killed())["host/oom_kill"].wrong == (
        "the kernel killed a process of redis-server for lack of memory 4 min ago, 2 times in the last hour"
    )
    assert "probably by the kernel" in findings(killed(is_sure=False))["host/oom_kill"].wrong


@pytest.mark.parametrize(
    ("memory", "redis"),
    [
        pytest.param(killed(3700), RUNNING, id="long ago"),
        pytest.param(killed(), RUNNING | {"restarts": 0}, id="restarted by a user"),
        pytest.param(killed(), {"running": False, "state": "stopped"}, id="stopped by a user"),
        pytest.param(killed(is_sure=False, are_own=False), RUNNING, id="kills in other containers"),
    ],
)
def test_a_kill_that_is_over_or_may_be_anybodys_is_no_finding(memory, redis):
    assert "host/oom_kill" not in findings(memory, redis)


def test_a_kill_explains_a_service_that_is_down_unless_that_has_another_reason():
    assert [*findings(killed(2), CRASHING)] == ["host/oom_kill"]
    assert "redis/server_down" in findings(killed(), CRASHING | {"reason": "exit status 1"})
    down = findings(killed(2, is_sure=False, are_own=False), CRASHING)["redis/server_down"]
    assert "2 out-of-memory kills since boot, in this container or outside" in down.evidence[-1]


@pytest.mark.parametrize(("waiting", "is_named"), [("1.51", True), ("0.04", False)])
def test_a_container_that_has_waited_for_memory_takes_the_kills_for_its_own(tmp_path, waiting, is_named):
    pressure = {"sys/fs/cgroup/memory.pressure": f"some avg10=0.96 avg60=2.58 avg300={waiting} total=3469\n"}
    memory = collected(tmp_path, meminfo(976, 450) | pressure) | killed(is_sure=False, are_own=False)
    assert ("host/oom_kill" in findings(memory)) == is_named
