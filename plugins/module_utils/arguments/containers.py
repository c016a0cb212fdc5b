"""The arguments of the module `containers`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'file': {'type': 'path', 'default': ''},
    'env_file': {'type': 'path', 'default': ''},
    'env_copy': {'type': 'path', 'default': ''},
    'project': {'type': 'str', 'required': True},
    'names': {'type': 'list', 'elements': 'str', 'default': []},
    'state': {'type': 'str', 'default': 'started', 'choices': ['started', 'stopped', 'absent', 'saved', 'earlier']},
    'paths': {'type': 'list', 'elements': 'path', 'default': []},
    'keep_data_in': {'type': 'path', 'default': ''},
    'timeout': {'type': 'int', 'default': 180},
}
