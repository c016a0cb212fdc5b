"""The arguments of the module `packages`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'names': {'type': 'list', 'elements': 'str', 'required': True},
    'sources': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'content': {'type': 'str', 'required': True}}},
    'fetch': {'type': 'bool', 'default': False},
    'wait': {'type': 'bool', 'default': True},
    'mask': {'type': 'list', 'elements': 'str', 'default': []},
    'timeout': {'type': 'int', 'default': 900},
}
