"""The arguments of the module `container_commands`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'before_servers': {'type': 'bool', 'default': False},
    'only_import': {'type': 'bool', 'default': False},
    'file': {'type': 'path', 'required': True},
    'env_file': {'type': 'path', 'required': True},
    'project': {'type': 'str', 'required': True},
    'releases': {'type': 'list', 'elements': 'dict', 'required': True},
    'record': {'type': 'path', 'required': True},
}
