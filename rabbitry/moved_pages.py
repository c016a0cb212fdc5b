"""The pages of the manual that an earlier release had at another path. Its hints still name them."""

from __future__ import annotations

from collections.abc import Mapping

# {the earlier path below docs/: today's}.
MOVED_PAGES: Mapping[str, str] = {
    "broker-objects.md": "reference/broker-objects.md",
    "celery-patches.md": "reference/celery-patches.md",
    "commands.md": "reference/commands.md",
    "containers.md": "reference/containers.md",
    "from-a-tutorial.md": "reference/by-hand.md",
    "macos.md": "reference/macos.md",
    "managed-servers.md": "reference/managed-servers.md",
    "passwords.md": "reference/security.md",
    "ports.md": "reference/ports.md",
    "programs.md": "reference/programs.md",
    "projects.md": "reference/projects.md",
    "redis-as-broker.md": "reference/redis-as-broker.md",
    "releases.md": "reference/releases.md",
    "services.md": "reference/services.md",
    "supported-releases.md": "reference/supported-releases.md",
    "task-outcomes.md": "reference/task-outcomes.md",
    "troubles.md": "problems.md",
    "variables.md": "reference/variables.md",
    "verbs.md": "reference/commands.md",
    "warnings.md": "reference/warnings.md",
    "watching.md": "alerts.md",
}
