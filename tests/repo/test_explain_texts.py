"""`explain` on texts as Celery and other programs print them: the right entry, or none."""

from __future__ import annotations

import re

import pytest

from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import COMMONPLACE, rank
from tests.support.repository import for_each
from tests.support.repository import text as text_of

KILLED = "[ERROR/MainProcess] Process 'ForkPoolWorker-5' pid:77 exited with 'signal 9 (SIGKILL)'"
RAISED = "[ERROR/ForkPoolWorker-2] Task shop.x[0b6f] raised unexpected: "
TEXTS = {
    "celery/slow_child": [f"Timed out waiting for UP message from <ForkProcess(ForkPoolWorker-5)>\n{KILLED}"],
    "celery/worker_lost": [
        KILLED,
        "Task handler raised error: WorkerLostError('Worker exited prematurely: signal 9 (SIGKILL) Job: 3.')",
        "stack-worker-default.service: Failed with result 'oom-kill'.",
    ],
    "celery/serializer": [
        "Can't decode message body: ContentDisallowed('Refusing to deserialize untrusted content of type "
        "pickle (application/x-python-serialize)') [type:'application/x-python-serialize']",
    ],
    "celery/not_json": [
        RAISED + "EncodeError(TypeError('Object of type User is not JSON serializable'))",
        RAISED + "EncodeError(TypeError('keys must be str, int, float, bool or None, not tuple'))",
    ],
    "python/celery_missing": ["No module named 'celery'", "/usr/bin/python3: No module named celery"],
    "celery/unregistered_task": ["celery.exceptions.NotRegistered: 'shop.x'", "NotRegistered('shop.x')"],
    "celery/result_disabled": [
        "NotImplementedError: Starting chords requires a result backend to be configured.",
        RAISED + """AttributeError("'DisabledBackend' object has no attribute '_get_task_meta_for'")""",
    ],
    "celery/connection_refused": [
        RAISED + "OperationalError('[Errno 111] Connection refused')",
        RAISED + "OperationalError(ConnectionRefusedError(111, 'Connection refused'))",
    ],
    "celery/ack_lost": [
        "Couldn't ack 1, reason:RecoverableConnectionError(None, 'connection already closed')"
    ],
    "celery/stop_timeout": ["celery.service: State 'stop-sigterm' timed out. Killing.", "Stopping timed out"],
    "application/task_never_runs": [
        RAISED + "EncodeError(TypeError('Object of type coroutine is not JSON serializable'))"
    ],
    "application/time_limit": [
        f"Hard time limit (300s) exceeded for shop.x[0b6f]\n{KILLED}",
        "Task handler raised error: TimeLimitExceeded(300,)",
        RAISED + "SoftTimeLimitExceeded()",
    ],
    "application/daemonic_process": [
        RAISED + "AssertionError('daemonic processes are not allowed to have children')"
    ],
    "application/rpc_chords": ['NotImplementedError: The "rpc" result backend does not support chords!'],
    "application/full_of_countdowns": ["Direct exchanges are not supported with native delayed delivery."],
    "application/home_not_writable": [
        "Permission denied: '/.cache'",
        "PermissionError: [Errno 13] Permission denied: '/home/app/.cache/torch'",
        "There was a problem when trying to write in your cache folder (/.cache/huggingface/hub).",
    ],
    "application/fork_unsafe": [RAISED + 'RuntimeError("Cannot re-initialize CUDA in forked subprocess.'],
    "application/waits_for_task": [RAISED + "RuntimeError('Never call result.get() within a task!\\nSee"],
    "application/release_read_only": ["[Errno 13] Permission denied: '/opt/rabbitry/releases/3f0c/media'"],
    "host/noexec": ["ImportError: /tmp/x/_ext.so: failed to map segment from shared object"],
    "rabbitmq/inequivalent_arg": [
        "PreconditionFailed(406, 'PRECONDITION_FAILED \u2013 inequivalent arg \\'type\\' for queue \\'a\\' "
        "in vhost \\'/\\'')"
    ],
    "database/connection_lost": [
        "beat raised exception <class 'django.db.utils.InterfaceError'>: "
        "InterfaceError('connection already closed')",
        RAISED + "OperationalError(2013, 'Lost connection to MySQL server during query')",
    ],
    "database/too_many_connections": [RAISED + """PoolTimeout("couldn't get a connection after 9.00 sec")"""],
    "database/before_commit": [
        '  File "/v/celery/app/trace.py", line 4\n  File "/v/query.py", line 6, in get\n    raise\n'
        "shop.models.Order.DoesNotExist: Order matching query does not exist."
    ],
    "database/shared_connection": [
        "sqlalchemy.exc.OperationalError: (psycopg2.OperationalError) SSL error: decryption failed or bad "
        "record mac"
    ],
    "application/event_loop": [RAISED + "RuntimeError('Event loop is closed')", "Event loop is closed"],
    "application/variable_missing": ["[celery] failed: Set the CELERY_BROKER_URL environment variable"],
    "celery/duplicate_names": ["DuplicateNodenameWarning: Received multiple replies from node name: a@b."],
    "beat/double": ["Removing corrupted schedule file 'beat': error(11, 'Resource temporarily unavailable')"],
    "celery/too_many_files": [RAISED + "OSError(24, 'Too many open files')"],
    "celery/heartbeats_missed": ["ConnectionForced(None, 'Too many heartbeats missed')"],
    "beat/schedule_file": [
        "beat raised exception <class 'EOFError'>: EOFError('Ran out of input')",
        "_gdbm.error: [Errno 13] Permission denied: 'celerybeat-schedule'",
        "PermissionError: [Errno 13] Permission denied: '/app/celerybeat-schedule.db'",
        "PermissionError: [Errno 13] Permission denied: '/var/lib/rabbitry/beat/schedule'",
    ],
    "flower/state_file": ["dbm.error: db type could not be determined"],
    "rabbitmq/data_unreadable": ["BOOT FAILED\nError during startup: wal_checksum_validation_failure"],
    "": [
        # Words that the stack's programs have too, from other programs.
        "2026/03/01 [crit] 812#812: accept4() failed (24: Too many open files)",
        "java.net.SocketException: Too many open files at sun.nio.ch.Net.socket0(Native Method)",
        "Internal Server Error: /orders/7 DoesNotExist: Order matching query does not exist.",
        RAISED + """AttributeError("'NoneType' object has no attribute 'id'")""",
        "ssh: connect to host 10.0.0.7 port 22 failed: No route to host",
        "PermissionError: [Errno 13] Permission denied: '/srv/uploads/a.png'",
        "PermissionError: [Errno 13] Permission denied",
        "FileNotFoundError: [Errno 2] No such file or directory: 'config.yml'",
        RAISED + """ValueError("invalid literal for int() with base 10: 'abc'")""",
        "psycopg.OperationalError: [Errno -2] Name or service not known",
        "ConnectionRefusedError: [Errno 111] Connection refused",
        "ModuleNotFoundError: No module named 'pandas'",
        "ModuleNotFoundError: No module named 'celery_progress'",
        "Task handler raised error: WorkerLostError('Worker exited prematurely: exitcode 155.',)",
        "Unrecoverable error: TypeError('__init__() takes exactly 3 arguments (1 given)')",
        "Unrecoverable error: EOFError()",
        "WorkerLostError: Worker exited prematurely: exitcode 0.",
    ],
}


@pytest.mark.parametrize(("slug", "text"), [(slug, text) for slug, texts in TEXTS.items() for text in texts])
def test_a_text_names_its_entry_first_or_none(slug: str, text: str) -> None:
    found = [match.entry.slug for match in rank(text, entries())]
    assert found[:1] == ([slug] if slug else [])


PAGES = {slug: text_of(entry.page).split("---\n", 2)[2] for slug, entry in entries().items()}
BLOCK = re.compile(r"^```\w*\n(.*?)^```", re.M | re.S)
# What a page tells its reader to type or to write, as opposed to what a program prints.
TYPED = re.compile(
    r"(?:rabbitry|sudo|celery|flower|rabbitmq[\w-]*|redis-\w+|systemctl|journalctl|brew|pip|uv|python3?"
    r"|apt[\w-]*|docker|from|async|kill|killall|ls|df|last|echo|make|chmod|ulimit"
    r"|getent|wsl|adb|setenforce|matchpathcon) "
    r"|[a-z_]+: |[a-z]+(?:-[a-z]+)+ |[-{\"]|[A-Z]+ [A-Z]+|.*=|.*\.command$"
)


def quoted_messages(page: str) -> list[str]:
    """The texts in backticks that a program prints, except those of the operating system."""
    spans = re.findall(r"`([^`]+)`", " ".join(BLOCK.sub("", page).split()))
    printed = [span for span in spans if " " in span and not TYPED.match(span)]
    return [span for span in printed if COMMONPLACE.sub("", span.lower()).strip()]


@for_each(PAGES)
def test_each_text_that_a_page_speaks_of_is_recognised(slug: str) -> None:
    def found(text: str) -> list[str]:
        return [match.entry.slug for match in rank(text.replace("…", "x1"), entries())]

    seen = PAGES[slug].partition("## What you see")[2].partition("## Why")[0]
    assert [block for block in BLOCK.findall(seen) if slug not in found(block)] == []
    assert [message for message in quoted_messages(PAGES[slug]) if not found(message)] == []


def test_a_traceback_of_another_client_of_an_entrys_service_counts() -> None:
    text = """Traceback (most recent call last):
  File "/home/ann/shop/send.py", line 3, in <module>
    channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
  File "/home/ann/shop/.venv/lib/python3.13/site-packages/pika/adapters/blocking_connection.py", line 451
    raise self._reap_last_connection_workflow_error(error)
pika.exceptions.AMQPConnectionError
"""
    assert "celery/default_login" in [match.entry.slug for match in rank(text, entries())]


def test_a_symptom_that_leaves_the_error_open_is_a_guess() -> None:
    text = "beat raised exception <class '_gdbm.error'>: error(28, 'No space left')"
    assert not any(match.is_sure for match in rank(text, entries()))
    assert rank(f"{text}\n  in _destroy_open_corrupted_schedule", entries())[0].is_sure


LOGS = {
    "journalctl": "Dec 31 06:00:01 web1 python[812]: {}\n",
    "short-iso": "2026-12-31T06:00:01+01:00 web1 python[812]: {}\n",
    "short-monotonic": "[  512.004711] web1 python[812]: {}\n",
    "compose": "\x1b[36mworker-1  | \x1b[0m2026-12-31T06:00:01.123456789Z {}\r\n",
    "kubectl": "[pod/worker-7d9f-x2k/worker] {}\n",
    "CI": "test\tRun the tests\t2026-12-31T06:00:01.1234567Z {}\r\n",
}
RARER_LOGS = {
    "verbose": "Thu 2026-12-31 06:00:01 UTC [s=1]\n    _UID=0\n    MESSAGE={}\n    _PID=812\n    _GID=0\n",
    "json": '{{"_PID":"812","MESSAGE":"{}","_UID":"0"}}\n',
    "syslog": "{}#012",
    "unknown": "<14>1 somewhere ~ {}\n",
    "two services": "worker-1 | {}\nweb-1    | GET /\n",
}
AS_ROOT = "You're running the worker with superuser privileges: this is\nabsolutely not recommended!"


def answer(text: str, form: str = "{}\n") -> list[str]:
    log = "".join(map(form.format, text.splitlines()))
    return [match.entry.slug for match in rank(log, entries())]


@pytest.mark.parametrize("log", LOGS | RARER_LOGS)
def test_a_message_of_two_lines_is_found_in_any_log(log: str) -> None:
    assert answer(AS_ROOT, (LOGS | RARER_LOGS)[log]) == ["host/daemon_as_root"]


@pytest.mark.parametrize("log", LOGS)
@pytest.mark.parametrize("text", ["Too many open files", "running the worker with superuser privileges"])
def test_a_prefix_changes_no_guess(log: str, text: str) -> None:
    assert answer(text, LOGS[log]) == answer(text) != []


@pytest.mark.parametrize("between", [" fine\n", "\none\ntwo\nthree\n"])
def test_parts_of_different_messages_are_no_symptom(between: str) -> None:
    assert answer(AS_ROOT.replace("\n", between), LOGS["journalctl"]) == []


@pytest.mark.parametrize(
    ("user", "error", "found"),
    [
        ("guest", True, [("celery/default_login", True), ("rabbitmq/bad_credentials", True)]),
        ("shop", True, [("rabbitmq/bad_credentials", True), ("celery/default_login", False)]),
        ("guest", False, []),
    ],
)
def test_a_refused_login_leads_to_the_default_logins_first_if_it_is_guests(user, error, found):
    text = f"celery@laptop v5.6.3\n.> transport:   amqp://{user}:**@127.0.0.1:5672//\n"
    if error:
        text += "amqp.exceptions.AccessRefused: (0, 0): (403) ACCESS_REFUSED - Login was refused using "
        text += "authentication mechanism PLAIN. For details see the broker logfile.\n"
    assert [(match.entry.slug, match.is_sure) for match in rank(text, entries())] == found
