"""Which of the calls that the stand-in for a Mac has recorded fail a test."""

from tests.macos import started


def records(*calls: tuple[str, str]) -> str:
    return "".join("\0".join([starter, str(len(line.split())), *line.split(), ""]) for starter, line in calls)


def test_a_program_or_option_of_linux_and_a_lookup_are_faults_and_each_is_named_once() -> None:
    found = started.faults(
        records(
            ("python", "ps --ppid 1"),
            ("python", "ps --ppid 2"),
            ("inv", "setsid true"),
            ("smtplib", "socket.gethostbyaddr web1"),
        )
    )
    assert found == [
        "started: a Mac's `ps` says: option --ppid not recognized; python ran ps --ppid 1",
        "started: a Mac has no `setsid`; inv ran setsid true",
        "started: a Mac can take long to look up its own name; smtplib ran socket.gethostbyaddr web1",
    ]


def test_portable_calls_and_those_of_a_test_or_of_erlang_are_none() -> None:
    calls = ("python", "ps -A -ww -o pid=,args="), ("timeout", "stat -c %a /"), ("erl_child_setup", "df -x a")
    assert started.faults(records(*calls)) == []
