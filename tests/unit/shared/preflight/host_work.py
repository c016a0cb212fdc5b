"""A host and a plan from which preflight decides which plays have work."""

from __future__ import annotations

HOST = {"supervisor": "systemd", "sealed": {"digest": "1"}, "stale": True, "in_turn": False, "member": False}
HOST |= {"roles": [], "drifting": [], "departed": [], "newer": [], "hop": "", "revokes": False}
HOST |= {"only_objects": False}
APP = {"release_commands": [], "packages": []}
OF_APP = {"celery_app": {"uv": ""}, "flower": {"task_events": True}}
PLAN = {"apps": [APP], "by_app": {"app": OF_APP}, "redis": {"nodes": []}}
PLAN |= {"groups": []}
PLAN |= {"broker": {"is_managed": False}, "monitoring": {"enabled": False}, "backup": {"enabled": False}}
BUSY = {"apps": [APP | {"release_commands": ["true"]}], "broker": {"is_managed": True}}
BUSY |= {"monitoring": {"enabled": True}, "backup": {"enabled": True}}
