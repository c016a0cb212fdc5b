"""Action `access`: logs in to a host and becomes root there; returns the ssh command, or why it fails."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import asdict
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleError

from ..plugin_utils import reads
from ..plugin_utils.fault import Fault
from ..plugin_utils.preflight import ssh_access
from .from_disk import Action

# The variables by which an inventory can give the password for sudo or su.
PASSWORDS = ("ansible_become_password", "ansible_become_pass", "ansible_sudo_pass", "ansible_su_pass")
# Options of the connection for a login that needs Ansible's own programs.
NOT_PLAIN = ("password", "private_key", "pkcs11_provider")
# Ansible's default.
SUDO_FLAGS = "-H -S -n"
Vars = dict[str, Any]


class ActionModule(Action):
    """Tests that Ansible can log in to a host and become root; a failed login is no error, and nothing
    changes. With the argument `test` false it only returns the settings for that, as `login`, with `read` and
    `unused` of `read_for_login`.

    `lost` are ssh commands that are known not to reach their hosts; these are not tried again.

    Returns `access`: name, ssh (the command that logs in, as a list of words), user, state (entered,
    password, wrong, refused or untested), and message and hint after a failure.
    """

    def run(self, tmp: str | None = None, task_vars: Vars | None = None) -> Vars:
        """Test the login by running `true` on the host, which needs no Python there, and return the
        result.
        """
        result: Vars = super().run(tmp, task_vars)
        given = dict(task_vars or {})
        host_access = self.host_access(given)
        is_tested = self._task.args.get("test", True)
        if not is_tested:
            result |= {"login": asdict(self.login(host_access, given)), **self.read_for_login(given)}
        state, fault = self.test(host_access) if is_tested else ("untested", None)
        access = {
            "name": host_access.host,
            "ssh": list(host_access.ssh),
            "user": host_access.user,
            "state": state,
        }
        return {**result, "changed": False, "access": access | (fault.as_dict() if fault else {})}

    def test(self, access: ssh_access.HostAccess) -> tuple[str, Fault | None]:
        """Try to log in and become root. Returns (a state of ssh_access, the fault or None if it worked)."""
        # Besides the wait: a shared connection to a host that has just died looks like a sudo that hangs.
        if list(access.ssh) in self._task.args.get("lost", ()):
            return ssh_access.judge(access, "the login timed out")
        try:
            answer = self._low_level_execute_command("true", sudoable=True)
            text = "" if answer["rc"] == 0 else f"{answer['stdout']}\n{answer['stderr']}"
        except AnsibleError as error:
            text = str(error) or "no reason was given"
        return ssh_access.judge(access, text) if text else (ssh_access.ENTERED, None)

    def login(self, access: ssh_access.HostAccess, given: Vars) -> ssh_access.Login:
        """Return the ssh, sudo and Python settings with which a Rabbitry command can log in to the host and
        become root without Ansible. `given` are the host's variables.
        """
        connection, become = self._connection, self._connection.become
        is_plain = bool(access.ssh) and not any(map(connection.get_option, NOT_PLAIN))
        sudo = password = ""
        if become:
            password = str(become.get_option("become_pass") or self._play_context.become_pass or "")
            sudo = str(become.get_option("become_exe") or "sudo")
            is_usual = access.method == "sudo" and become.get_option("become_user") in (None, "root")
            is_plain = is_plain and is_usual and become.get_option("become_flags") in (None, SUDO_FLAGS)
        python = str(self._templar.template(given.get("ansible_python_interpreter")) or "")
        return ssh_access.Login(
            ssh=list(access.ssh),
            user=access.user,
            is_plain=is_plain,
            sudo=sudo,
            python="" if python.startswith("auto") else python,
            pythons=list(self._templar.template(given.get("ansible_interpreter_python_fallback")) or ()),
            inventory=access.inventory,
            password=password,
            is_local=connection.transport == "local",
        )

    def read_for_login(self, given: Vars) -> Vars:
        """Return what is `read` for the variables of the login, and the `stack_*` ones that are `unused`."""
        read = reads.Reads()
        # Ansible has resolved them before this action began, so they are resolved once more.
        for name in [name for name in given if name.startswith("ansible_") and name != "ansible_facts"]:
            with suppress(AnsibleError):
                self._templar.template(given[name])
        return {
            "read": read.result(without=[C.ANSIBLE_HOME, C.DEFAULT_LOCAL_TMP]),
            "unused": read.unused(name for name in given if name.startswith("stack_")),
        }

    def host_access(self, given: Vars) -> ssh_access.HostAccess:
        """How Ansible logs in to the host, by the inventory, its configuration and the environment."""
        connection = self._connection
        options: Vars = {}
        if connection.transport == "ssh":
            options = {name: connection.get_option(name) for name in ssh_access.OPTIONS}
        return ssh_access.HostAccess(
            host=str(given["inventory_hostname"]),
            ssh=ssh_access.command(options) if options else [],
            user=str(options.get("remote_user") or ""),
            method=getattr(connection.become, "name", "sudo").rpartition(".")[2],
            given=any(name in given for name in PASSWORDS),
            inventory=str(given.get("inventory_dir") or "inventory"),
            connection=connection.transport,
        )
