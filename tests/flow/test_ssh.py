"""Every command over ssh on one host that keeps everything for itself, by sudo with a password."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.support import application, ssh
from tests.support.snapshot import Snapshot, ports_of
from tests.support.wait import wait_until

SERVICES = ("rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat", "stack-flower")
PORTS = {5672, 15672, 6379, 5555}
UP, QUICK = 600, 180
COMMANDS = "stack_app_release_commands"
PAGE = "python3 -c 'import sys, urllib.request as r; r.urlopen(sys.argv[1], timeout=2)'"
# A user's own play.
AS_USERS = """
- name: As the users of the services
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Look as celery
      rabbitry.stack.probe:
      become_user: celery
      register: celery
    - name: Look as rabbitmq
      rabbitry.stack.probe:
      become_user: rabbitmq
      register: rabbitmq
    - name: Who was it
      ansible.builtin.debug:
        msg: "{{ [celery.facts.user, rabbitmq.facts.user] }}"
"""


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    with ssh.site("trixie", ["web1"]) as site:
        site.write("inventory/vps.yml", ssh.everything(["web1"], "deploy"))
        yield site


@pytest.fixture(scope="module")
def before(site: ssh.Site) -> dict[str, Snapshot]:
    return ssh.pictures(site)


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestOneHostBySudoWithAPassword:
    """The stack listens on the loopback of `web1`; proof and smoke come by a tunnel."""

    def test_who_is_not_let_in_is_told_so_for_every_host(
        self, site: ssh.Site, before: dict[str, Snapshot]
    ) -> None:
        web1 = {"ansible_host": "web1"}
        other_key = {
            "ansible_ssh_private_key_file": f"{ssh.HOME}/.ssh/stranger",
            "ansible_ssh_common_args": "-o IdentitiesOnly=yes -o ControlPath=none",
        }
        address = site.targets["web1"].run(["hostname", "-i"]).out.strip()
        hosts = {
            "unknown": {"ansible_host": address, "ansible_user": "ops"},
            "wrongkey": web1 | other_key | {"ansible_user": "ops"},
            "noroot": web1 | {"ansible_user": "guest", "ansible_become_password": ssh.PASSWORD},
            "wrongword": web1 | {"ansible_user": "deploy", "ansible_become_password": "no"},
            "noword": web1 | {"ansible_user": "deploy"},
            "nowhere": {"ansible_host": "nowhere.invalid"},
            "closed": web1 | {"ansible_port": 2222},
            "fine": web1 | {"ansible_user": "ops"},
        }
        site.write("inventory/many.yml", json.dumps({"all": {"children": {"workers": {"hosts": hosts}}}}))
        said = site.inv("up", "--env", "many", check=False)
        assert said.rc == 1 and "7 faults" in said.err, said
        expected = {
            "the ssh key of host unknown is not known here": f"ssh ops@{address} true",
            "host wrongkey accepts none of your ssh keys for `ops`": "ssh-copy-id ",
            "`guest` may not use sudo on host noroot": "usermod -aG sudo guest",
            "sudo on wrongword does not accept the password in `ansible_become_password`": "sudo -v",
            "sudo on noword needs the password of `deploy`, and there is no": "ansible-vault create ",
            "host nowhere cannot be reached": "getent hosts nowhere.invalid",
            "host closed cannot be reached": "ssh -p 2222 web1 true",
        }
        for message, hint in expected.items():
            found = re.search(rf"error: {re.escape(message)}.*\n\nhint: (.*)", said.err)
            # A hint has the options of ansible.cfg too.
            assert found and hint in re.sub(r" -o ServerAlive\S+", "", found[1]), (message, said.err)
        assert ssh.differences(before, ssh.pictures(site)) == []

    def test_a_wrong_password_changes_nothing(self, site: ssh.Site, before: dict[str, Snapshot]) -> None:
        said = site.typed("up", "--env", "vps", answers=["no", "never", "nowhere"], check=False)
        assert said.rc == 1 and "sudo on web1 does not accept the password that was given" in said.out, said
        assert ssh.differences(before, ssh.pictures(site)) == []

    def test_up_asks_for_the_password_once(self, site: ssh.Site) -> None:
        said = site.typed("up", "-i", "inventory/vps.yml", answers=[ssh.PASSWORD], seconds=UP)
        assert said.out.count("sudo password of deploy on web1: ") == 1
        assert "2 of 2 queues carried a task" in said.out
        assert ssh.PASSWORD not in said.text

    def test_all_of_it_listens_on_loopback(self, site: ssh.Site, before: dict[str, Snapshot]) -> None:
        assert ports_of(ssh.pictures(site)["web1"]) >= PORTS
        assert ssh.strangers(site, "web1") == []

    def test_the_printed_way_in_is_true(self, site: ssh.Site) -> None:
        said = site.typed("up", "--env", "vps", answers=[ssh.PASSWORD], seconds=QUICK)
        assert re.search(r"amqp://127\.0\.0\.1:5672/app +web1 ", said.out), said
        (command,) = re.findall(r"^ +(ssh -N -L .*)$", said.out.replace("\r", ""), re.M)
        site.run(
            f"{command} & tunnel=$!; trap 'kill $tunnel' EXIT;"
            f" until {PAGE} http://127.0.0.1:5555/healthcheck >/dev/null 2>&1; do :; done",
            seconds=30,
        )
        assert site.changed("vps") == 0

    def test_smoke_needs_no_password(self, site: ssh.Site) -> None:
        said = site.inv("smoke", "--env", "vps", seconds=QUICK)
        assert "checks passed" in said.out
        running = site.controller.run("cat /proc/[0-9]*/cmdline | tr '\\0' ' '", check=False).out
        assert "rabbitry: the tunnel" not in running

    def test_call_and_schedule_need_no_password(self, site: ssh.Site) -> None:
        application.check_call_and_schedule(lambda *words: site.inv(*words, "--env", "vps", seconds=QUICK))

    def test_a_changed_task_is_deployed_and_smoke_passes_again(self, site: ssh.Site) -> None:
        site.run("sed -i 's/x + y/x * y/' roles/celery_app/files/sample/sample/tasks.py")
        site.typed("deploy", "--env", "vps", answers=[ssh.PASSWORD], seconds=UP)
        assert site.inv("call", "sample.tasks.add", "2", "3", "--env", "vps").out.split()[-1] == "6"
        assert "checks passed" in site.inv("smoke", "--env", "vps", seconds=QUICK).out

    def test_status_and_logs_ask_for_it(self, site: ssh.Site) -> None:
        told = site.typed("status", "--env", "vps", answers=[ssh.PASSWORD]).out
        assert [name for name in SERVICES if not re.search(rf"web1 +{name} +running", told)] == [], told
        told = site.typed("logs", "stack-beat", "--env", "vps", answers=[ssh.PASSWORD]).out
        assert "beat: Starting" in told or "Sending due task" in told, told

    def test_run_starts_a_command_of_the_application(self, site: ssh.Site) -> None:
        command = ["sh", "-c", 'test -t 0 && id -un && pwd -P && echo "$0" && exit 7', "two  words"]
        options = {"answers": [ssh.PASSWORD], "question": "[sudo] password", "check": False}
        said = site.typed("run", "--env", "vps", "--", *command, **options)
        user, folder, argument = said.out.replace("\r", "").splitlines()[-3:]
        assert (said.rc, user, argument) == (7, "celery", "two  words"), said
        assert folder.startswith("/opt/rabbitry/releases/"), said

    def test_doctor_finds_nothing(self, site: ssh.Site) -> None:
        said = site.typed("doctor", "--env", "vps", answers=[ssh.PASSWORD]).out
        assert "no problem found" in said, said

    def test_readers_work_beside_each_other_and_beside_up(self, site: ssh.Site) -> None:
        def typed(*words: str) -> str:
            return site.typed(*words, "--env", "vps", answers=[ssh.PASSWORD], seconds=UP).out

        web1, logs = site.targets["web1"], "ls .state/vps/log | grep -v -e -reads-"
        # The new release command waits for this test.
        gate = ["sh", "-c", "cat /var/lib/rabbitry/data/gate"]
        waits = ["pgrep", "--exact", "--full", gate[-1]]
        web1.run("mkfifo -m 644 /var/lib/rabbitry/data/gate")
        site.write("inventory/host_vars/web1.yml", json.dumps({COMMANDS: [gate]}))
        with ThreadPoolExecutor() as pool:
            up = pool.submit(typed, "up")
            try:
                wait_until(lambda: up.done() or web1.run(waits, check=False).out, UP, "up waits")
                before = site.run(logs).out
                readers = [pool.submit(typed, name) for name in ("status", "status", "logs")]
                said, after = [one.result() for one in readers], site.run(logs).out
            finally:
                web1.run(": >/var/lib/rabbitry/data/gate; rm /var/lib/rabbitry/data/gate", check=False)
            assert "queues carried a task" in up.result()
        assert all(re.search(r"`up` \(pid \d+\) is changing the stack", one) for one in said), said
        assert after == before
        site.run("rm -r inventory/host_vars")
        assert "is changing" not in typed("status")
        # The next tests need a host without the release command.
        typed("up")

    def test_restart_proves_that_it_works_again(self, site: ssh.Site) -> None:
        said = site.typed("restart", "stack-worker", "--env", "vps", answers=[ssh.PASSWORD], seconds=QUICK)
        assert "+ Restart stack-worker-default" in said.out and "queues carried a task" in said.out

    def test_another_environment_is_refused_with_a_playbook_and_without(self, site: ssh.Site) -> None:
        refusal = "host web1 has the stack of the environment `vps`, not of `staging`"
        site.write("inventory/staging.yml", ssh.everything(["web1"], "ops"))
        assert refusal in site.inv("destroy", "--yes", "--env", "staging", check=False).err
        # As if it had been described before `vps` came to the host.
        edit = """sed 's/"env": "vps"/"env": "staging"/' .state/vps/stack.json >.state/staging/stack.json"""
        site.run(edit)
        assert refusal in site.inv("run", "--env", "staging", "--", "true", check=False).err
        site.run("rm -r inventory/staging.yml .state/staging")

    def test_modules_run_as_the_services_users(self, site: ssh.Site) -> None:
        site.write("as_users.yml", AS_USERS)
        play = [".venv/bin/ansible-playbook", "-i", "inventory/vps.yml", "as_users.yml"]
        said = site.run([*play, "-e", "ansible_user=ops"], seconds=QUICK)
        assert "failed=0" in said.out and re.search(r"- celery\n +- rabbitmq\n", said.out), said

    def test_a_sudo_that_wants_a_terminal_is_served(self, site: ssh.Site) -> None:
        """Without pipelining a task copies its module and runs it on a terminal; any shell will do."""
        web1 = site.targets["web1"]
        web1.write("/etc/sudoers.d/terminal", "Defaults requiretty\n", mode="0440")
        web1.run(["usermod", "--shell", "/bin/dash", "ops"])
        site.write("inventory/vps.yml", ssh.everything(["web1"], "ops", ansible_pipelining=False))
        said = site.inv("up", "--check", "--env", "vps", seconds=UP)
        status = site.inv("status", "--env", "vps", seconds=QUICK, check=False)
        web1.run(["rm", "/etc/sudoers.d/terminal"])
        web1.run(["usermod", "--shell", "/bin/bash", "ops"])
        site.write("inventory/vps.yml", ssh.everything(["web1"], "deploy"))
        assert said.out.startswith("0 changes would be made"), said
        assert status.rc == 0, status
        site.typed("describe", "--env", "vps", answers=[ssh.PASSWORD])

    @pytest.mark.parametrize(("user", "method"), [("deploy", "sudo"), ("guest", "su")])
    def test_the_inventory_has_the_password(self, site: ssh.Site, user: str, method: str) -> None:
        web1, file = site.targets["web1"], "/var/lib/rabbitry/data/bytes"
        web1.run("chpasswd", stdin=f"root:{ssh.PASSWORD}\n")
        web1.run(f"head -c 100000 /dev/urandom >{file} && chown celery: {file}")
        checksum = web1.run(["md5sum", file]).out
        become = {"ansible_become_method": method, "ansible_become_password": ssh.PASSWORD}
        site.write("inventory/vps.yml", ssh.everything(["web1"], user, **become))
        try:
            site.inv("status", "--env", "vps", seconds=QUICK)
            site.inv("backup", "--env", "vps", seconds=QUICK)
            web1.run(["rm", file])
            site.inv("restore", "--yes", "--env", "vps", seconds=UP)
            assert web1.run(["md5sum", file]).out == checksum
        finally:
            web1.run(["rm", "-f", file])
            # Backups have the inventory, and so its password.
            site.run("rm -rf .state/vps/backup")
            site.write("inventory/vps.yml", ssh.everything(["web1"], "deploy"))
        site.typed("describe", "--env", "vps", answers=[ssh.PASSWORD])

    def test_a_broker_that_is_down_is_named_with_its_host(self, site: ssh.Site) -> None:
        site.targets["web1"].run(["systemctl", "stop", "rabbitmq-server"], seconds=90)
        said = site.inv("smoke", "--env", "vps", check=False)
        assert (
            said.rc == 1 and "rabbitmq-server closes the connection at 127.0.0.1:5672 on web1" in said.out
        ), said
        told = site.typed("doctor", "--env", "vps", answers=[ssh.PASSWORD], check=False)
        assert told.rc == 1 and re.search(r"^x rabbitmq/node_down   web1\r?$", told.out, re.M), told

    def test_the_password_is_kept_nowhere(self, site: ssh.Site) -> None:
        # The clone has this test too, so the whole of it cannot be searched.
        places = [".state", ".ansible", f"{ssh.HOME}/.ansible", "/tmp"]
        assert site.run(["grep", "-rlF", ssh.PASSWORD, *places], check=False).out == ""

    def test_down_and_destroy_leave_nothing(self, site: ssh.Site) -> None:
        site.typed("down", "--env", "vps", answers=[ssh.PASSWORD], seconds=QUICK)
        assert ports_of(ssh.pictures(site)["web1"]) & PORTS == set()
        site.typed("destroy", "--yes", "--env", "vps", answers=[ssh.PASSWORD], seconds=UP)
        assert not site.targets["web1"].exists("/var/lib/rabbitry")
