"""The variables with which the project in tests/flow/projects/kiosk is deployed."""

from __future__ import annotations

BUILD = ["sh", "-c", 'echo "/* $(id -un) */" > assets/theme.css']
KIOSK = {
    "stack_app_module": "kiosk",
    "stack_app_django_settings": "kiosk.settings",
    "stack_app_groups": ["main", "server"],
    "stack_app_build_commands": [BUILD],
    "stack_app_environment": {"KIOSK_DOMAIN": "kiosk.example.org", "KIOSK_TILL": 3},
    "stack_flower_enabled": False,
    "stack_beat_enabled": False,
}
