"""`up`, `doctor` and `fix` deal with PATH as the caller's own bash, zsh or fish has it."""

from __future__ import annotations

import pytest

from tests.support.checkout import ORIGIN, Checkout

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SECONDS, HOME = 400, "/home/ann"
SLUG = "host/command_not_found"
PATH = "/usr/local/bin:/usr/bin:/bin"
RESETS = {
    "bash": (".bashrc", f"export PATH={PATH}\n"),
    "zsh": (".zshrc", f"export PATH={PATH}\n"),
    "fish": (".config/fish/config.fish", f"set -gx PATH {PATH.replace(':', ' ')}\n"),
}


@pytest.fixture(scope="module")
def host():
    with Checkout.fresh("shell", extra=("fish", "zsh")) as checkout:
        checkout.host.run("useradd --create-home --shell /bin/bash ann")
        checkout.host.write("/etc/sudoers.d/ann", "ann ALL=(ALL) NOPASSWD: ALL\n", "0440")
        checkout.host.expect(r"users: ~ ann")
        typed(checkout.host, "git", "config", "--global", "safe.directory", "*", cwd=HOME)
        typed(checkout.host, "git", "clone", "-q", ORIGIN, "rabbitry", cwd=HOME)
        yield checkout.host


def typed(host, *words, cwd=f"{HOME}/rabbitry", check=True):
    """Run a command as ann, in a terminal that was open before the first `up`."""
    variables = {"HOME": HOME, "USER": "ann", "LANG": "C.UTF-8", "PATH": PATH, "TERM": "dumb"}
    return host.run(words, user="ann", cwd=cwd, env=variables, seconds=SECONDS, check=check)


def finds(host, shell):
    ways = (["-l", "-i"], ["-i"])
    return all(typed(host, shell, *way, "-c", "command -v rabbitmqctl", check=False).rc == 0 for way in ways)


def test_the_first_up_says_to_open_a_new_shell_and_that_is_no_fault(host):
    assert "hint: exec $SHELL -l" in typed(host, "./inv", "up").err
    assert "SHELL" not in typed(host, "./inv", "up").err
    assert "hint: exec $SHELL -l" in typed(host, "./inv", "doctor").err


def test_doctor_expects_no_tools_on_path_where_the_inventory_turns_that_off(host):
    variables = "inventory/group_vars/local.yml"
    typed(host, "sh", "-c", f"echo 'shell_path_system: false' >{variables} && ./inv up")
    assert "rabbitmqctl" not in typed(host, "./inv", "doctor").text
    typed(host, "sh", "-c", f"rm {variables} && ./inv up")


@pytest.mark.parametrize("shell", [*RESETS, "bash"])
def test_a_startup_file_that_sets_path_anew_is_found_and_mended(host, shell):
    """The second time, the line follows the block."""
    name, line = RESETS[shell]
    host.run(["usermod", "--shell", f"/usr/bin/{shell}", "ann"])
    typed(host, "sh", "-c", 'mkdir -p "$(dirname "$0")" && printf %s "$1" >>"$0"', name, line, cwd=HOME)
    found = typed(host, "./inv", "doctor", check=False)
    assert found.rc == 1 and f"hint: ./inv fix {SLUG}" in found.out, found
    asked = typed(host, "./inv", "fix", SLUG, check=False)
    assert "your startup files" in asked.out and "nothing was changed" in asked.err and not finds(host, shell)
    typed(host, "./inv", "fix", SLUG, "--yes")
    assert finds(host, shell)


def test_up_keeps_the_blocks_and_destroy_removes_them(host):
    typed(host, "./inv", "up", "--full")
    assert finds(host, "bash") and "no problem found" in typed(host, "./inv", "doctor").out
    typed(host, "./inv", "destroy", "--yes")
    assert host.read(f"{HOME}/.bashrc") == host.read("/etc/skel/.bashrc") + RESETS["bash"][1] * 2
    assert host.read(f"{HOME}/.profile") == host.read("/etc/skel/.profile")
    assert all(host.read(f"{HOME}/{name}") == line for name, line in (RESETS["zsh"], RESETS["fish"]))
