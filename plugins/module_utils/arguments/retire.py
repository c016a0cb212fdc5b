"""The arguments of the module `retire`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owners': {'type': 'list', 'elements': 'str'},
    'data': {'type': 'list', 'elements': 'path'},
    'keep_data': {'type': 'bool', 'default': False},
}
