"""The playbooks that run without the guard against another environment's stack."""

from __future__ import annotations

from pathlib import Path

# It runs `true` to learn which hosts need a password for sudo, and the guard needs that password.
LOGIN_TEST = Path("playbooks/access.yml")
# The others only read the inventory.
UNGUARDED = (LOGIN_TEST, Path("playbooks/logins.yml"), Path("playbooks/client.yml"))
