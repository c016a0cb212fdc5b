"""How every module of the collection begins, and how it ends after an error."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from ansible.module_utils import basic

from .host import programs
from .messages import hints


@contextmanager
def ansible_module(
    arguments: Mapping[str, Any], so_far: Mapping[str, Any] | None = None, *, names_host: bool = False
) -> Iterator[basic.AnsibleModule]:
    """Yield the AnsibleModule for the specification `arguments`. An error in the block fails the module with
    the error's message, hint and log, and with the partial result `so_far`.

    `so_far` has the keys that a failure returns too; the block may still fill it. With `names_host` the
    message ends with the name of this host.
    """
    os.umask(0o022)  # services must be able to read new files, whatever umask the caller has
    arguments = {**arguments, programs.DOWNLOAD_ARGUMENT: {"type": "str", "no_log": True}}
    # Looked up now: ansible-lint replaces the class to check a task's arguments without running the module.
    module = basic.AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    programs.download_variables.update(
        json.loads(module.params.pop(programs.DOWNLOAD_ARGUMENT, None) or "{}")
    )
    try:
        yield module
    except Exception as caught:
        from .host.obstacles import explained

        error = explained(caught)
        place = f" on {socket.gethostname()}"
        message = error.message + place if names_host and place not in error.message else error.message
        result = {"hostname": socket.gethostname(), **(so_far or {}), **error.result}
        module.fail_json(msg=message, log=error.log, **hints.for_ansible({"hint": error.hint, **result}))
