"""The arguments of the module `source`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'source': {'type': 'str', 'default': ''},
    'sample': {'type': 'str', 'required': True},
    'module': {'type': 'str', 'default': ''},
    'requirements': {'type': 'str', 'default': ''},
    'install': {'type': 'str', 'default': 'auto', 'choices': ['auto', 'copy', 'wheel']},
    'venv': {'type': 'str', 'default': ''},
    'exclude': {'type': 'list', 'elements': 'str', 'default': []},
    'constraints': {'type': 'list', 'elements': 'str', 'default': []},
    'groups': {'type': 'list', 'elements': 'str', 'default': []},
    'extras': {'type': 'list', 'elements': 'str', 'default': []},
    'fetch': {'type': 'bool', 'default': True},
    'set': {'type': 'str', 'required': True},
    'cache': {'type': 'path', 'required': True},
    'index': {'type': 'str', 'default': '', 'no_log': True},
}
