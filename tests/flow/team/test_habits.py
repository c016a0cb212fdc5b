"""What a Python developer types by habit works, in copies of the source that are no whole clone."""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest

from tests.support.checkout import COMMIT, ORIGIN, Checkout
from tests.support.hosts import Host
from tests.support.repository import NO_HISTORY
from tests.support.terminal import Shell, add_user

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

SECONDS = 1800
STRAY = "echo '[a](nowhere)' >NOTES.md && mkdir scratch && echo 'print(1' >scratch/try.py"
# One copy runs all tests; the others run those that depend on the kind of copy or installation.
SOME = "tests/repo/test_{release,links,molecule,pins}.py tests/unit/rabbitry/test_installation.py"


@pytest.fixture(scope="module")
def shell() -> Iterator[Shell]:
    host = Host.start("trixie", "systemd", label="habits")
    try:
        Checkout.clone_into(host)
        add_user(host, "dev", "sudo")
        host.run(f"chown -R dev: {ORIGIN}")
        with Shell.of(host, "dev") as opened:
            opened.type("export UV_SYSTEM_CERTS=1")
            yield opened
    finally:
        host.remove()


def unpack(shell: Shell, name: str) -> None:
    shell.type(f"mkdir ~/{name} && cd ~/{name} && git -C {ORIGIN} archive HEAD | tar -x && {STRAY}")


def passes(shell: Shell, line: str) -> str:
    ended = shell.type(f"{line} >~/tested 2>&1", seconds=SECONDS, check=False)
    said = shell.type("tail -n 200 ~/tested").text
    assert ended.rc == 0 and f" skipped: {NO_HISTORY}" in said, said
    return said


def test_pip_installs_an_archive_and_pytest_names_what_it_lacks(shell: Shell) -> None:
    unpack(shell, "archive")
    shell.type("python3 -m venv .venv && . .venv/bin/activate && pip install -q -e .", seconds=SECONDS)
    assert shell.type("pytest >~/said 2>&1", check=False).rc == 1
    assert "pip install -e '.[dev]'" in shell.type("[ $(wc -l <~/said) = 1 ] && cat ~/said").text


def test_the_editable_command_is_the_installed_one_outside_of_the_checkout(shell: Shell) -> None:
    shell.type("(mkdir ~/team && cd ~/team && rabbitry init && test -f inventory/rabbitry.yml)")
    assert "hint: rabbitry up" in shell.type("(cd ~/team && rabbitry status)", check=False).text


def test_invoke_sets_a_stack_up_and_leaves_the_users_environment_alone(shell: Shell) -> None:
    shell.type("pip list >~/before")
    shell.type("invoke up && invoke smoke", seconds=SECONDS)
    shell.type("pip list | cmp - ~/before")


def test_uv_runs_the_tests_and_the_stack_in_a_shallow_clone(shell: Shell) -> None:
    shell.type("mkdir ~/bin && cp .venv/bin/uv ~/bin && deactivate && PATH=~/bin:$PATH")
    shell.type(f"git clone -q --depth 1 file://{ORIGIN} ~/shallow && cd ~/shallow && mv ~/archive/.state .")
    shell.type("uv sync -q", seconds=SECONDS)
    passes(shell, f"uv run pytest {SOME}")
    shell.type("uv run invoke up && uv run invoke smoke && uv run invoke down", seconds=SECONDS)
    shell.type('test -x .venv/bin/rabbitry && test -z "$(git status --porcelain)"')


def test_inv_tests_a_copy_with_another_history_and_molecule_names_docker(shell: Shell) -> None:
    unpack(shell, "other")
    shell.type(COMMIT)
    said = passes(shell, "PYTEST_ADDOPTS='-k \"test_release.py or test_links or ordinary_user\"' ./inv test")
    assert said.count("docker is not installed") == 1
    screen = shell.type("./inv molecule", check=False)
    assert screen.rc == 1 and screen.text.count("error:") == 1 and "docker is not installed" in screen.text


def test_all_tests_pass_in_the_archive_with_the_tools_from_pip(shell: Shell) -> None:
    shell.type("cd ~/archive && . .venv/bin/activate && pip install -q -e '.[dev]'", seconds=SECONDS)
    assert re.search(r"\d{4,} passed", passes(shell, "pytest -n 2 --tb=short"))
