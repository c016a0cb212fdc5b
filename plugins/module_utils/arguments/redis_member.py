"""The arguments of the module `redis_member`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'state': {'type': 'str', 'default': 'asked', 'choices': ['asked', 'joined', 'replaced', 'caught_up', 'sentinel_updated']},
    'name': {'type': 'str', 'required': True},
    'nodes': {'type': 'list', 'elements': 'str', 'required': True},
    'address': {'type': 'str', 'required': True},
    'host': {'type': 'str', 'default': '127.0.0.1'},
    'port': {'type': 'int', 'default': 6379},
    'sentinel_port': {'type': 'int', 'default': 26379},
    'tls': {'type': 'bool', 'default': False},
    'password': {'type': 'str', 'required': True, 'no_log': True},
    'former_password': {'type': 'str', 'default': '', 'no_log': True},
    'quorum': {'type': 'int', 'required': True},
    'timeout': {'type': 'int', 'default': 60},
    'files': {'type': 'dict', 'default': {}},
}
