"""The arguments of the module `backup_inventory`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'directory': {'type': 'path', 'required': True},
    'content': {'type': 'str', 'required': True, 'no_log': True},
    'recipient': {'type': 'str', 'required': True, 'no_log': True},
}
