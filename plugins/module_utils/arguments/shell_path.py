"""The arguments of the module `shell_path`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'state': {'type': 'str', 'default': 'present', 'choices': ['present', 'absent']},
    'directories': {'type': 'list', 'elements': 'str', 'default': []},
    'front': {'type': 'bool', 'default': False},
    'file': {'type': 'str', 'default': ''},
    'file_format': {'type': 'str', 'default': 'script', 'choices': ['script', 'lines']},
    'file_user': {'type': 'str', 'default': 'root'},
    'file_group': {'type': 'str', 'default': 'root'},
    'users': {'type': 'list', 'elements': 'str', 'default': []},
    'asking': {'type': 'list', 'elements': 'str', 'default': []},
    'bash_login': {'type': 'str', 'default': '.profile', 'choices': ['.profile', '.bash_profile']},
}
