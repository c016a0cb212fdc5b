"""A service's error is the whole record of its failed start, and nothing of an earlier one."""

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.failure.own_error import (
    last_start,
    own_error,
)

UNIT = "stack-beat.service"
STARTING, MARK = f"Starting {UNIT} - Celery beat...", "rabbitry: starting stack-beat"
FAILED = [f"{UNIT}: Main process exited, code=exited, status=1/FAILURE", f"Failed to start {UNIT} - Beat."]
AGAIN = [f"{UNIT}: Scheduled restart job, restart counter is at 1.", STARTING]
OLD = "[2027-01-04 10:00:00,000: ERROR/MainProcess] beat: Connection error: Connection refused."
NO_EXEC = f"{UNIT}: Failed at step EXEC spawning /opt/rabbitry/libexec/launch: Permission denied"
REFUSED = f"{UNIT}: Service has more than one ExecStart= setting. Refusing."
NOT_SPAWNED = ["supervisor: couldn't exec /opt/launch: EACCES", "supervisor: child process was not spawned"]
HEAD = "2027-01-04 21:54:08.523762+00:00 [error] <0.218.0>"


@pytest.mark.parametrize(
    ("log", "was_restarted", "error"),
    [
        ([STARTING, OLD, f"Stopped {UNIT} - Beat.", STARTING, NO_EXEC, *FAILED], False, [NO_EXEC]),
        ([STARTING, OLD, f"Stopped {UNIT} - Beat.", REFUSED, REFUSED], False, [REFUSED]),
        ([STARTING, OLD, *FAILED, *AGAIN, "Error: new", *FAILED, *AGAIN, "begins"], True, ["Error: new"]),
        ([STARTING, OLD, *FAILED, *AGAIN, "bye", *FAILED], True, ["bye"]),
        ([MARK, OLD, MARK, "Error: new", MARK, "begins"], True, ["Error: new"]),
        ([MARK, OLD, MARK, "bye"], False, ["bye"]),
        ([MARK, OLD, *NOT_SPAWNED, *NOT_SPAWNED], False, NOT_SPAWNED[:1]),
        ([], False, []),
    ],
)
def test_only_the_failed_start_is_quoted(log, was_restarted, error):
    assert own_error(last_start(log, was_restarted=was_restarted, has_process=was_restarted)) == error


@pytest.mark.parametrize(
    "later",
    [
        "[2027-01-04 10:00:02,000: INFO/MainProcess] default@web1 ready.",
        "[2027-01-04 12:00:00,000: INFO] sent",
    ],
)
def test_an_error_that_the_process_has_got_over_is_not_its_reason(later):
    assert own_error([OLD, later, "a", "b"]) == [later, "a", "b"]


def test_a_record_of_rabbitmq_is_whole():
    record = [
        "",
        "BOOT FAILED",
        "======",
        "Error during startup: {error,",
        "   {cannot_read,",
        '   "/x",eacces}}',
    ]
    log = [*(f"{HEAD} {line}" for line in record), *record, f"{HEAD.replace(':08', ':09')}   crasher:"]
    assert own_error(log) == [
        f"{HEAD} BOOT FAILED",
        'Error during startup: {error,{cannot_read,"/x",eacces}}',
    ]


@pytest.mark.parametrize("log", [[STARTING, "Error: old", *FAILED, *AGAIN, "a"], [MARK, "Error: old", MARK]])
def test_a_start_that_has_begun_since_the_supervisor_was_asked_hides_no_error(log):
    assert own_error(last_start(log, was_restarted=True, has_process=False)) == ["Error: old"]


def test_the_error_before_a_fatal_record_is_shown_too():
    log = [
        f"{HEAD} Error preparing:",
        f"{HEAD.replace('762', '800')}   - not an integer",
        "BOOT FAILED",
        "Error: x",
    ]
    assert own_error(log) == [log[0], "- not an integer", *log[2:]]


def test_the_failure_of_a_task_is_no_error_of_its_worker():
    task = "[2027-01-04 10:00:00,000: ERROR/MainProcess] Task shop.pay[7] raised unexpected: KeyError('ann')"
    assert own_error([task, "Traceback (most recent call last):", '  File "a.py"', "KeyError: 'ann'"]) == []


def test_a_record_of_redis_is_whole():
    record = ["*** FATAL CONFIG FILE ERROR (Redis 8.0.2) ***", "at line 9", ">>> 'prot 1'", "Bad directive"]
    assert own_error([STARTING, "", *record, *FAILED]) == record


def test_a_warning_before_the_error_is_left_out():
    warning = "7:C 04 Jan 2027 10:00:00.000 # WARNING Memory overcommit must be enabled, or a save may fail"
    error = "7:M 04 Jan 2027 10:00:00.001 # Could not create server TCP listening socket: bind: in use"
    assert own_error([warning, error]) == [error]


def test_the_first_and_the_last_exception_of_a_chain_are_shown_in_about_eight_lines():
    frames = ['  File "/venv/lib/python3.13/site-packages/a.py", line 1, in f', "    f()"] * 20
    start, own = "Traceback (most recent call last):", '  File "/app/settings.py", line 7, in <module>'
    log = [
        start,
        own,
        "    open(log)",
        *frames,
        "PermissionError: denied",
        "",
        "During handling of the above exception",
    ]
    error = own_error([*log, start, *frames, "ValueError: Unable to configure handler", *FAILED])
    assert (
        {own, "PermissionError: denied"} < {*error} and error[-1].startswith("ValueError") and len(error) <= 8
    )


@pytest.mark.parametrize("date", ["0001-01-01 00:00:00", "2027-01-04T10:00:00+25:00"])
def test_a_date_that_cannot_be_a_log_time_is_only_text(date):
    line = f"ValueError: {date} is not valid"
    assert own_error([STARTING, line, *FAILED]) == [line]


def test_the_reason_of_a_failed_boot_is_found_between_the_lines_of_two_streams():
    head, reason = "2027-01-08 18:15:54.581001+00:00 [error] <0.218.0>", "failed to open log file"
    assert reason in own_error(["BOOT FAILED", f"{head} BOOT FAILED", f"{head} {reason}", "======", reason])
