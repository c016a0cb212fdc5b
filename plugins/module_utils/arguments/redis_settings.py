"""The arguments of the module `redis_settings`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'service': {'type': 'str', 'required': True},
    'host': {'type': 'str', 'default': '127.0.0.1'},
    'port': {'type': 'int', 'default': 6379},
    'password': {'type': 'str', 'required': True, 'no_log': True},
    'former_password': {'type': 'str', 'default': '', 'no_log': True},
    'keep_former': {'type': 'bool', 'default': False},
    'default_login': {'type': 'bool', 'default': False},
    'users': {'type': 'str', 'default': '', 'no_log': True},
    'settings': {'type': 'str', 'required': True},
    'replicates': {'type': 'bool', 'default': False},
    'restart': {'type': 'list', 'elements': 'str', 'default': []},
    'ledgers': {'type': 'path', 'default': '/var/lib/rabbitry/ledger'},
    'timeout': {'type': 'int', 'default': 60},
}
