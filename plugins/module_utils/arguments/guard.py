"""The arguments of the module `guard`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'env': {'type': 'str', 'default': ''},
    'directory': {'type': 'path', 'default': ''},
    'project': {'type': 'str', 'default': ''},
    'any_environment': {'type': 'bool', 'default': False},
    'labels': {'type': 'list', 'elements': 'str'},
    'part': {'type': 'str', 'default': ''},
    'tags_only': {'type': 'bool', 'default': False},
}
