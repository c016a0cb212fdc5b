"""The arguments of the module `seal`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'state': {'type': 'str', 'default': 'present', 'choices': ['present', 'absent', 'busy', 'renewed', 'free']},
    'env': {'type': 'str', 'default': ''},
    'project': {'type': 'str', 'default': ''},
    'digest': {'type': 'str', 'default': ''},
    'verb': {'type': 'str', 'default': 'up'},
    'frees': {'type': 'bool', 'default': False},
    'run': {'type': 'dict', 'default': {}},
    'passwords': {'type': 'dict', 'no_log': True},
    'directory': {'type': 'str', 'default': ''},
    'force': {'type': 'bool', 'default': False},
}
