"""What ssh, sudo and Ansible say of a host becomes one sentence; where the command goes is Ansible's word."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import between_hosts, ssh_access

DOOR = ssh_access.HostAccess(host="web1", ssh=["ssh", "-p", "2222", "me@10.0.0.1"], user="me")
VIA = "Task failed: Failed to connect to the host via ssh: "


@pytest.mark.parametrize(
    ("options", "command"),
    [
        ({}, ["ssh", "web1"]),
        ({"remote_user": "me", "port": 2222}, ["ssh", "-p", "2222", "me@web1"]),
        ({"private_key_file": "/k e y"}, ["ssh", "-i", "/k e y", "web1"]),
        ({"ssh_args": "-o ControlMaster=auto -oControlPersist=120s -S /x -C"}, ["ssh", "-C", "web1"]),
        ({"ssh_args": "-o 'ControlPath /x' -o User=x"}, ["ssh", "-o", "User=x", "web1"]),
        ({"ssh_common_args": "-J me@gate", "ssh_extra_args": "-4"}, ["ssh", "-J", "me@gate", "-4", "web1"]),
        ({"host_key_checking": False}, ["ssh", "-o", "StrictHostKeyChecking=no", "web1"]),
        ({"ssh_executable": "/opt/ssh"}, ["/opt/ssh", "web1"]),
    ],
)
def test_the_command_goes_where_ansible_goes(options: dict[str, object], command: list[str]) -> None:
    assert ssh_access.command(dict.fromkeys(ssh_access.OPTIONS) | {"host": "web1"} | options) == command


@pytest.mark.parametrize(
    ("text", "state", "message", "hint"),
    [
        (
            "Task failed: Missing sudo password",
            "password",
            "sudo on web1 needs the password of `me`",
            "host_vars",
        ),
        (
            "Task failed: Incorrect sudo password",
            "wrong",
            "sudo on web1 does not accept the password that was given for `me`",
            "ssh -t -p 2222 me@10.0.0.1 sudo -v",
        ),
        (
            VIA + "ssh: Could not resolve hostname web1: Name or service not known",
            "refused",
            "host web1 cannot be reached: Could not resolve hostname web1: Name or service not known",
            "getent hosts 10.0.0.1",
        ),
        (
            VIA + "Host key verification failed.",
            "refused",
            "the ssh key of host web1 is not known here",
            "ssh -p 2222 me@10.0.0.1 true",
        ),
        (
            VIA + "@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\nHost key verification failed.",
            "refused",
            "the ssh key of host web1 has changed",
            "ssh -p 2222 me@10.0.0.1 true",
        ),
        (
            VIA + "me@10.0.0.1: Permission denied (publickey,password).",
            "refused",
            "host web1 accepts none of your ssh keys for `me`: "
            "me@10.0.0.1: Permission denied (publickey,password)",
            "ssh-copy-id -p 2222 me@10.0.0.1",
        ),
        (
            "\nme is not in the sudoers file.\nControlSocket /x already exists, disabling multiplexing\n",
            "refused",
            "`me` may not use sudo on host web1",
            "usermod -aG sudo me",
        ),
        (
            "Task failed: Timed out waiting for become success or become password prompt.\n[sudo: x]",
            "refused",
            "sudo on web1 asks for a password as sudo-rs does, and Ansible does not understand it",
            "write `ansible_become_exe` for web1",
        ),
        *(
            (
                f'Failed to create temporary directory. Failed command was: ( mkdir -p "` echo {folder} `"&&',
                "refused",
                f"`me` cannot create a directory in `{folder}` on host web1",
                f"{command} {folder}",
            )
            for folder, command in (("/tmp", "sudo chmod 1777"), ("/srv/work", "ls -ld"))
        ),
        ("sh: 1: sudo: not found\n", "refused", "host web1 has no `sudo`", "apt-get install sudo"),
        (
            VIA + "ssh: connect to host web1 port 22: Connection refused",
            "refused",
            "host web1 cannot be reached: connect to host web1 port 22: Connection refused",
            "ssh -p 2222 me@10.0.0.1 true",
        ),
        (
            "me ist nicht in der sudoers-Datei.\nShared connection to web1 closed.",
            "refused",
            "a command as root failed for `me` on host web1: me ist nicht in der sudoers-Datei",
            "ssh -p 2222 me@10.0.0.1 true",
        ),
    ],
)
def test_a_refusal_is_one_sentence(text: str, state: str, message: str, hint: str) -> None:
    judged, fault = ssh_access.judge(DOOR, text)
    assert judged == state and fault is not None
    assert fault.message == message
    assert hint in fault.hint


@pytest.mark.parametrize(
    ("connection", "hint"),
    [
        ("local", "sudo true"),
        ("community.docker.docker", "ansible -i inventory web1 -m raw -a 'sudo true'"),
        ("paramiko", "ssh web1 true"),
    ],
)
def test_the_hint_fits_the_kind_of_connection(connection: str, hint: str) -> None:
    door = ssh_access.HostAccess(host="web1", ssh=(), user="me", connection=connection)
    assert ssh_access.login_fault(door, "it broke").hint == hint


def test_a_password_of_the_inventory_is_named_as_such() -> None:
    door = ssh_access.HostAccess(host="web1", ssh=DOOR.ssh, user="me", given=True)
    _, fault = ssh_access.judge(door, "Incorrect sudo password")
    assert fault is not None and "in `ansible_become_password` for `me`" in fault.message


@pytest.mark.parametrize("bind", ["127.0.0.1", "localhost", "::1"])
def test_a_server_that_its_host_keeps_for_itself_is_refused(bind: str) -> None:
    groups = {"brokers": ["queue1"], "backends": ["queue1"], "workers": ["queue1", "work1"]}
    (fault,) = between_hosts.check_reach(bind, "queue1", groups)
    assert fault.message == (
        f"`stack_bind` is `{bind}` on host queue1: work1 cannot reach RabbitMQ and Redis there"
    )
    assert not list(between_hosts.check_reach(bind, "work1", groups))
    assert not list(between_hosts.check_reach("0.0.0.0", "queue1", groups))
    assert not list(between_hosts.check_reach("queue1", "queue1", groups))
    assert not list(between_hosts.check_reach(bind, "queue1", groups | {"workers": ["queue1"]}))
