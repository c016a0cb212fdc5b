"""The arguments of the module `backup_inventory`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'directory': {'type': 'path', 'required': True},
    'content': {'type': 'str', 'required': True, 'no_log': True},
    'recipient': {'type': 'str', 'required': True, 'no_log': True},
}
