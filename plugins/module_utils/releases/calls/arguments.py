"""The arguments of the modules `release` and `rollout`, whose documentation describes them."""

from __future__ import annotations

from typing import Any, TypedDict

RELEASE: dict[str, dict[str, Any]] = {
    "owner": {"type": "str", "required": True},
    "home": {"type": "path", "default": "/opt/rabbitry"},
    "source": {"type": "str", "default": ""},
    "exclude": {"type": "list", "elements": "str", "default": []},
    "existing": {"type": "str", "default": ""},
    "package": {"type": "str", "default": ""},
    "venv": {"type": "str", "default": ""},
    "module": {"type": "str", "default": ""},
    "queues": {"type": "list", "elements": "str", "default": []},
    "pools": {"type": "list", "elements": "str", "default": []},
    "beat": {"type": "bool", "default": False},
    "before_servers": {"type": "bool", "default": False},
    "keeps_backend": {"type": "bool", "default": False},
    "programs": {"type": "list", "elements": "raw", "default": []},
    "user": {"type": "str", "default": ""},
    "environment_file": {"type": "str", "default": ""},
    "data": {"type": "str", "default": ""},
    "writable": {"type": "list", "elements": "str", "default": []},
    "public": {"type": "list", "elements": "str", "default": []},
    "build_commands": {"type": "list", "elements": "raw", "default": []},
    "collectstatic": {"type": "bool", "default": True},
    "packages": {"type": "dict", "default": {}},
    "commands": {"type": "list", "elements": "raw", "default": []},
    "command_seconds": {"type": "int", "default": 1800},
    "switch": {"type": "bool", "default": True},
    "again": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 3},
    # Set only by the action plugin: the digest of the packed source, and its path on this host.
    "digest": {"type": "str", "default": ""},
    "archive": {"type": "path"},
}
ROLLOUT: dict[str, dict[str, Any]] = {
    "owner": {"type": "str", "required": True},
    "home": {"type": "path", "default": "/opt/rabbitry"},
    "release": {"type": "str", "default": ""},
    "venv": {"type": "str", "default": ""},
    "part": {"type": "str", "choices": ["workers", "others", "all"], "default": "workers"},
    "by": {"type": "str", "choices": ["deploy", "rollback", "up"], "default": "deploy"},
    "later": {"type": "list", "elements": "str", "default": []},
    "run": {"type": "str", "default": ""},
    "module": {"type": "str", "required": True},
    "user": {"type": "str", "default": ""},
    "environment_file": {"type": "str", "default": ""},
    "deadline": {"type": "int", "default": 60},
    "outcomes": {"type": "bool", "default": True},
    "smoke_tasks": {"type": "list", "elements": "dict", "default": []},
    "despite_failures": {"type": "bool", "default": False},
    "keep_failed": {"type": "bool", "default": False},
    "keep": {"type": "int", "default": 3},
}


class RolloutArguments(TypedDict):
    """The values for ROLLOUT."""

    owner: str
    home: str
    release: str
    venv: str
    part: str
    by: str
    later: list[str]
    run: str
    module: str
    user: str
    environment_file: str
    deadline: int
    outcomes: bool
    smoke_tasks: list[dict[str, object]]
    despite_failures: bool
    keep_failed: bool
    keep: int
