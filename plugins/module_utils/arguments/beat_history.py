"""The arguments of the module `beat_history`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'home': {'type': 'path', 'required': True},
    'directory': {'type': 'path', 'required': True},
    'user': {'type': 'str', 'required': True},
    'history': {'type': 'dict'},
    'through': {'type': 'list', 'elements': 'str', 'default': []},
}
