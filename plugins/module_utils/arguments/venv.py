"""The arguments of the module `venv`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'home': {'type': 'path', 'default': '/opt/rabbitry'},
    'lock': {'type': 'str', 'required': True},
    'requirements': {'type': 'str', 'default': ''},
    'leading': {'type': 'str', 'default': ''},
    'own_lock': {'type': 'str', 'default': ''},
    'package': {'type': 'str', 'default': ''},
    'package_digest': {'type': 'str', 'default': ''},
    'files': {'type': 'dict', 'default': {}},
    'use': {'type': 'str', 'default': ''},
    'python': {'type': 'str', 'default': ''},
    'wish': {'type': 'dict', 'default': {}},
    'mirror': {'type': 'str', 'default': '', 'no_log': True},
    'uv': {'type': 'str', 'default': ''},
    'uv_lock': {'type': 'str', 'default': ''},
    'ca_file': {'type': 'str', 'default': ''},
    'index': {'type': 'str', 'default': '', 'no_log': True},
    'keep': {'type': 'int', 'default': 3},
    'archive': {'type': 'path'},
}
