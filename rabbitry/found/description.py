"""What the processes of a project on found servers get from Rabbitry, without a start of Ansible."""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_loader import ADDRESSES
from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import celery_versions, library

from rabbitry.found.environment import FoundEnvironment
from rabbitry.stack.project_folder import SETTINGS

# For the first import of a project that reads Celery's variables, and has no value for them.
URL = "redis://localhost:6379/0"


def with_own_variables(environment: FoundEnvironment, described: Any) -> Any:
    """Replace the addresses in a parsed description.json by variables that fit all found servers."""
    own = {"RABBITRY_RESULT_BACKEND": URL, "RABBITRY_RECORDS": str(environment.records)}
    unstated = {name: URL for name in ADDRESSES.values() if name not in described["stated"]}
    return {**described, "variables": described["variables"] | unstated | own}


def without_settings(environment: FoundEnvironment) -> dict[str, object] | None:
    """Return what the playbook `client` would write into description.json; None for a project with settings,
    which may have templates and vaults that only Ansible reads.
    """
    settings = (files.read(environment.folder / SETTINGS) or b"").decode("utf-8-sig", errors="replace")
    if re.search(r"^\s*[^#\s]", projects.without_release_part(settings), re.M):
        return None
    home = environment.root / "home"
    empty = ("module", "scheduler", "source", "requirements", "venv", "python", "python_mirror", "index")
    return {
        **dict.fromkeys(empty, ""),
        **dict.fromkeys(("stated", "containers", "release_commands"), ()),
        "home": str(home),
        "run": str(home / "run"),
        "variables": {
            "PYTHONPATH": f"{home}/lib:{home}/current:{home}/current/src",
            "PYTHONDONTWRITEBYTECODE": "1",
            "RABBITRY_DATA": str(home / "data"),
            "RABBITRY_TASK_OUTCOMES": "yes",
            "RABBITRY_KEEP_FAILED_ARGUMENTS": "no",
        },
        "files": library.celery_library(str(home)),
        "services": [{"name": "stack-beat", "command": ["celery", "beat"], "runtime_dirs": []}],
        "lock": celery_versions.lock_text(f"{celery_versions.NEWEST}.txt"),
    }
