"""Action `from_disk`: runs the collection's modules from their files, without packing them.

Ansible packs a module with all that it imports, in each run, sends that with each call, and the module's
process compiles it all. That process can import files and their bytecode instead: on the controller those of
the collection, and over ssh the host's copy of them (plugin_utils/host_code.py).
meta/runtime.yml routes each module that has no action of its own to this one.
"""

from __future__ import annotations

import functools
import json
import shlex
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import ansible
from ansible import constants as C
from ansible.errors import AnsibleError
from ansible.module_utils.common.json import Direction, get_module_decoder, get_module_encoder
from ansible.plugins.action import ActionBase
from ansible.release import __version__ as ANSIBLE_VERSION

from ..module_utils.host import downloads, programs
from ..module_utils.messages.errors import as_hinted
from ..plugin_utils import host_code
from ..plugin_utils.supported import is_newer_than_tested

Vars = dict[str, Any]

# Not resolved: in a checkout the collection is a link.
COLLECTIONS = Path(__file__).absolute().parents[5]
ANSIBLE = Path(ansible.__file__).parent
# The format in which a module that is started by hand reads its arguments and writes its result.
PROFILE = "legacy"
DOWNLOADING = {f"rabbitry.stack.{name}" for name in ("packages", "probe", "services", "venv")}
# Root may not have the user's Ansible in its path, and must not write bytecode into the user's folders.
PROGRAM = (
    "import gc, os, runpy, sys; gc.set_threshold(50_000); "
    "module, collections, ansible = sys.argv[1:]; del sys.argv[1:]; "
    "sys.path[:] = [collections, *sys.path, ansible]; "
    "sys.dont_write_bytecode = os.geteuid() != os.stat(collections).st_uid; "
    "runpy.run_module(module, run_name='__main__', alter_sys=True)"
)


class Action(ActionBase):
    """The base of the collection's actions. Of an unexpected exception, Ansible would show only the text."""

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if run := vars(cls).get("run"):
            setattr(cls, "run", _reporting(run))  # noqa: B010 - mypy refuses the assignment


def _reporting(run: Callable[..., Vars]) -> Callable[..., Vars]:
    @functools.wraps(run)
    def reporting(*arguments: object, **keywords: object) -> Vars:
        try:
            return run(*arguments, **keywords)
        except AnsibleError:
            raise
        except Exception as caught:
            error = as_hinted(caught)
            return {"failed": True, "msg": error.message, "hint": error.hint, "log": error.log}

    return reporting


class ModuleRunner(Action):
    """The base of each action that runs a module."""

    def run_module(self, name: str, arguments: Mapping[str, Any], task_vars: Vars | None) -> Vars:
        """Run a module, such as `rabbitry.stack.place`, with the task's keywords, and return its result.
        Where it cannot run from files, Ansible packs it.
        """
        given, ended = task_vars or {}, None
        if name in DOWNLOADING and (variables := self.download_variables(given)):
            arguments = {**arguments, programs.DOWNLOAD_ARGUMENT: json.dumps(variables)}
        if self.can_run_from_files():
            if self._connection.transport == "ssh" and self._connection.become:
                ended = self.run_from_copy(name, self.request(name, arguments), given)
            elif self._connection.transport == "local" and self.named_python(given) == sys.executable:
                command = self.command(
                    shlex.quote(sys.executable), name, str(COLLECTIONS), str(ANSIBLE.parent)
                )
                ended = self._low_level_execute_command(command, in_data=self.request(name, arguments))
        if ended is None:
            return dict(self._execute_module(name, dict(arguments), task_vars=task_vars))
        return result_of(name, ended)

    def download_variables(self, given: Vars) -> dict[str, str]:
        """How the task's host downloads: this machine as its user does, and any host by `stack_proxy`."""
        variables = downloads.of_this_account() if self._connection.transport == "local" else {}
        if proxy := self._templar.template(given.get("stack_proxy")):
            direct = self._templar.template(given.get("stack_no_proxy"))
            variables |= downloads.through_proxy(str(proxy), str(direct or ""))
        return variables

    def can_run_from_files(self) -> bool:
        """Whether a module would run as the user who logs in or as root, and could read standard input."""
        # A later Ansible may hand a module its arguments in another way.
        if is_newer_than_tested(ANSIBLE_VERSION) or self._task.delegate_to or C.DEFAULT_KEEP_REMOTE_FILES:
            return False
        if self._connection.become and self.get_become_option("become_user") not in (None, "root"):
            return False
        # Without pipelining the standard input may be needed for a password.
        return bool(self._connection.is_pipelining_enabled())

    def request(self, name: str, arguments: Mapping[str, Any]) -> bytes:
        """What a module reads from its standard input."""
        # "Internal arguments" in Ansible's guide for developers.
        internal = {
            "_ansible_check_mode": bool(self._task.check_mode),
            "_ansible_diff": bool(self._task.diff),
            "_ansible_no_log": bool(self._task.no_log or C.DEFAULT_NO_TARGET_SYSLOG),
            "_ansible_module_name": name,
            "_ansible_remote_tmp": self.get_shell_option("remote_tmp"),
        }
        encoder = get_module_encoder(PROFILE, Direction.CONTROLLER_TO_MODULE)
        return json.dumps({"ANSIBLE_MODULE_ARGS": {**arguments, **internal}}, cls=encoder).encode()

    def command(self, python: str, name: str, collections: str, ansible: str) -> str:
        """The shell line that runs a module from the files below the folders `collections` and `ansible`."""
        words = [*shlex.split(python), "-P", "-c", PROGRAM, python_name(name), collections, ansible]
        return f"{self._compute_environment_string()} {shlex.join(words)}".strip()

    def run_from_copy(self, name: str, request: bytes, given: Vars) -> Mapping[str, Any] | None:
        """Run a module from the host's copy of the code, which is sent if the host lacks it. None if the
        module was not run, because the host has no stack yet or cannot keep a copy.
        """
        if not (python := self.named_python(given) or self.found_python(given)):
            return None
        code = host_code.HostCode.read(ANSIBLE, ANSIBLE_VERSION)
        path = code.path()
        line = host_code.with_copy(path, self.command(python, name, path, path))
        ended = self._low_level_execute_command(line, in_data=request)
        if last_line(ended) == host_code.LACKS_CODE:
            self._low_level_execute_command(host_code.unpacking(python, path), in_data=code.archive())
            ended = self._low_level_execute_command(line, in_data=request)
        return None if last_line(ended) in (host_code.LACKS_CODE, host_code.LACKS_STACK) else ended

    def named_python(self, given: Vars) -> str:
        """The Python that the inventory or Ansible's configuration names for the host; "" for none."""
        python = str(self._templar.template(C.config.get_config_value("INTERPRETER_PYTHON", variables=given)))
        return "" if python.startswith("auto") else python

    def found_python(self, given: Vars) -> str:
        """The Python that Ansible would find on the host, as the user who logs in; "" if there is none."""
        if probed := given.get("ansible_facts", {}).get("rabbitry", {}).get("python"):
            return shlex.quote(probed["executable"])
        names = self._templar.template(
            C.config.get_config_value("INTERPRETER_PYTHON_FALLBACK", variables=given)
        )
        search = " || ".join(f"command -v {shlex.quote(name)}" for name in names)
        ended = self._low_level_execute_command(search, sudoable=False)
        return "" if ended["rc"] else shlex.quote(last_line(ended))


class ActionModule(ModuleRunner):
    """Runs the Rabbitry module that the task names, where possible without Ansible's packing."""

    _supports_async = True

    def run(self, tmp: str | None = None, task_vars: Vars | None = None) -> Vars:
        """Run the task's module and return its result. A task with `async` goes through Ansible's usual
        packing.
        """
        result: Vars = super().run(tmp, task_vars)
        if self._task.async_val:
            return {**result, **self._execute_module(task_vars=task_vars, wrap_async=True)}
        name = f"rabbitry.stack.{self._task.action.rpartition('.')[2]}"
        return {**result, **self.run_module(name, self._task.args, task_vars)}


def python_name(name: str) -> str:
    """The name by which Python imports a module of Ansible or of a collection."""
    collection, _, module = name.rpartition(".")
    if collection == "ansible.builtin":
        return f"ansible.modules.{module}"
    return f"ansible_collections.{collection}.plugins.modules.{module}"


def last_line(ended: Mapping[str, Any]) -> str:
    """The last line of a command's output; a login may have printed others."""
    return str(ended["stdout"]).rstrip().rpartition("\n")[2]


def result_of(name: str, ended: Mapping[str, Any]) -> Vars:
    """The result that a module's process has printed as its last line; a failure if it has printed none."""
    decoder = get_module_decoder(PROFILE, Direction.MODULE_TO_CONTROLLER)
    try:
        result = json.loads(last_line(ended), cls=decoder)
    except ValueError:
        result = None
    if not isinstance(result, dict):
        errors = ended["stderr"].strip().splitlines()
        reason = errors[-1] if errors else f"it exited with status {ended['rc']} and without a result"
        return {
            "failed": True,
            "msg": f"the module {name} failed: {reason}",
            "rc": ended["rc"],
            "module_stdout": ended["stdout"],
            "module_stderr": ended["stderr"],
        }
    # Since ansible-core 2.22 the controller masks the values of `no_log` options, and no longer the module.
    if secrets := result.pop("_ansible_new_secrets", None):
        from ansible.module_utils.secrets import register_secrets

        register_secrets(secrets)
    return result
