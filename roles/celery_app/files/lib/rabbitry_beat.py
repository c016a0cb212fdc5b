"""What stack-beat runs: the application's own scheduler, with Rabbitry's tick, and never two on a host."""

import logging
import os
import platform
import subprocess
import sys
import time
from contextlib import nullcontext
from functools import partial
from pathlib import Path
from typing import Any

import rabbitry_entries
import rabbitry_patches
import rabbitry_redbeat
import rabbitry_schedule
from celery import Celery
from celery.beat import PersistentScheduler, Scheduler
from celery.result import denied_join_result
from celery.signals import beat_init
from celery.utils.imports import load_extension_class_names, symbol_by_name
from celery.utils.time import maybe_make_aware
from rabbitry_beat_command import application, is_beat
from rabbitry_probe import announce, refresh, send_tick, withdraw

# Seconds between two ticks.
TICK = 5.0
# Seconds after which a send counts as waiting for the broker.
WAITING = 1.0

# By this a command line is that of a beat which Rabbitry started.
SCHEDULER = "rabbitry_beat:scheduler"

logger = logging.getLogger(__name__)


class Clock:
    """Detects when the host's clock is set back, by comparing it with the monotonic clock."""

    ahead = float("inf")

    def was_put_back(self) -> bool:
        """Whether the host's clock was set back by more than a second since the last call; True at the first
        call.
        """
        before, self.ahead = self.ahead, time.time() - time.monotonic()
        return self.ahead < before - 1


def come_back(entry: Any) -> None:
    """If a schedule entry's last run is in the future, set it to now; otherwise the entry would not run again
    until that time.
    """
    now = entry.default_now()
    if entry.last_run_at is None or maybe_make_aware(entry.last_run_at) <= maybe_make_aware(now):
        return
    entry.last_run_at = now
    if hasattr(entry, "reschedule"):  # redbeat's are in Redis
        entry.reschedule(now)


def scheduler(app: Celery, **arguments: object) -> Scheduler:
    """Make the scheduler that `app` configures; for `celery beat -S rabbitry_beat:scheduler`."""
    rabbitry_patches.patch_service(app)
    aliases = dict(load_extension_class_names("celery.beat_schedulers"))
    shared = rabbitry_redbeat.wanted()
    chosen = rabbitry_redbeat.scheduler_of(app) if shared else app.conf.beat_scheduler
    base = symbol_by_name(chosen, aliases=aliases)
    if shared:
        arguments |= rabbitry_redbeat.configure(app)

    class Ticking(base):  # type: ignore[misc, valid-type]
        """The application's scheduler, which also sends Rabbitry's tick, the sign that beat works. The tick
        is not added to the schedule, which may be a table that people edit.
        """

        persistence = rabbitry_schedule.persistence_of(base)
        announced = False
        clock = Clock()
        rabbitry_record = rabbitry_entries.Record()
        rabbitry_turns = rabbitry_redbeat.Turns()
        ticks = 0.0  # the next one is due then, by the monotonic clock
        rabbitry_sending: tuple[Any, float] | None = None  # the entry that is being sent, and since when

        def setup_schedule(self) -> None:
            super().setup_schedule()
            rabbitry_schedule.take_over(self)

        def apply_async(self, entry: Any, *args: object, **kwargs: object) -> object:
            lock = rabbitry_redbeat.holding(self) if shared else nullcontext()
            self.rabbitry_sending = entry, time.monotonic()
            try:
                # Celery would subscribe to the result first, and lose the run while Redis is away.
                with lock, self.rabbitry_record.sending(entry.name), denied_join_result():
                    sent = super().apply_async(entry, *args, **kwargs)
            finally:
                self.rabbitry_sending = None
            refresh()
            return sent

        def close(self) -> None:
            if self.rabbitry_sending and isinstance(self, PersistentScheduler):
                entry, since = self.rabbitry_sending
                if time.monotonic() - since > WAITING:
                    # Celery has counted the run already. The next beat must find it due.
                    self.schedule[entry.name] = entry
            super().close()

        def tick(self, *args: object, **kwargs: object) -> float:
            if shared and self.lock is None:
                # It waits for the lock next. A ready file that it has touched before would look like a hang.
                announce()
            tick = partial(self.rabbitry_tick, *args, **kwargs)
            return self.rabbitry_turns.take(self, tick) if shared else tick()

        def rabbitry_tick(self, *args: object, **kwargs: object) -> float:
            if self.clock.was_put_back():
                for entry in rabbitry_redbeat.entries(self) if shared else self.schedule.values():
                    come_back(entry)
            delay: float = super().tick(*args, **kwargs)
            if not self.announced:
                announce()
                self.announced = True
            if time.monotonic() >= self.ticks:
                self.ticks = time.monotonic() + TICK
                self.send_tick()
            self.rabbitry_record.write(self)
            return min(delay, max(0.0, self.ticks - time.monotonic()))

        def send_tick(self) -> None:
            producer = self.producer
            try:
                with rabbitry_redbeat.holding(self) if shared else nullcontext():
                    send_tick(app, producer)
                refresh()
            except Exception:
                logger.exception("Rabbitry could not send beat's tick")

    Ticking.__name__ = Ticking.__qualname__ = base.__name__
    return Ticking(app=app, **arguments)


def start_alone(**_: object) -> None:
    """Refuse to start beside another beat of the same application: every task would be sent twice."""
    withdraw()
    pids = rivals(running(), sys.argv, os.getpid())
    if pids:
        print(
            f"error: another beat of `{application(sys.argv)}` runs on this host: process {pids[0]}\n"
            f"hint: end it, then this one starts by itself: kill {pids[0]}",
            # Celery has made sys.stderr a log by now.
            file=sys.__stderr__,
            flush=True,
        )
        raise SystemExit(1)
    if rabbitry_redbeat.wanted():
        # redbeat waits for the lock next, which another host's beat may hold for as long as it lives.
        announce()


def running(proc: Path = Path("/proc")) -> dict[int, list[str]]:
    """The command lines of this host's processes (not of its containers'), by process id."""
    if platform.system() == "Darwin":
        told = subprocess.run(
            ["/bin/ps", "-A", "-ww", "-o", "pid=,args="], capture_output=True, text=True, check=False
        )
        return {
            int(words[0]): words[1:] for words in (line.split() for line in told.stdout.splitlines()) if words
        }
    found = {}
    for folder in proc.glob("[0-9]*"):
        try:
            words = (folder / "cmdline").read_bytes().decode(errors="replace").split("\0")
            status = (folder / "status").read_text(errors="replace")
        except OSError:
            continue
        namespaces = [line.split()[1:] for line in status.splitlines() if line.startswith("NSpid:")]
        in_container = any(len(pids) > 1 for pids in namespaces)
        if not in_container:
            found[int(folder.name)] = words
    return found


def rivals(processes: dict[int, list[str]], own: list[str], own_pid: int) -> list[int]:
    """Return the ids of other processes that run beat for the same application as the command line `own`.

    A beat from another virtual environment does not count: it is another application with the same code.
    """
    return sorted(
        pid
        for pid, words in processes.items()
        if pid != own_pid
        and is_beat(words, application(own))
        and not (SCHEDULER in words and program(own) and program(words) not in ("", program(own)))
    )


def program(words: list[str]) -> str:
    """Return the path of the `celery` executable in a command line; "" if the line has no such path."""
    return next((word for word in words[:3] if Path(word).name == "celery" and "/" in word), "")


beat_init.connect(start_alone)
