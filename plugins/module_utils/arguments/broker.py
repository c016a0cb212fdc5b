"""The arguments of the module `broker`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'state': {'type': 'str', 'required': True, 'choices': ['compared', 'revoked', 'restored', 'features_enabled', 'safe_to_stop']},
    'url': {'type': 'str', 'default': 'http://127.0.0.1:15672'},
    'username': {'type': 'str', 'required': True},
    'definitions': {'type': 'dict', 'required': True},
    'prune': {'type': 'bool', 'default': False},
    'left_alone': {'type': 'list', 'elements': 'str', 'default': []},
    'rabbitmqctl': {'type': 'path', 'default': '/usr/sbin/rabbitmqctl'},
    'ledgers': {'type': 'path', 'default': '/var/lib/rabbitry/ledger'},
    'export': {'type': 'str', 'no_log': True},
    'timeout': {'type': 'int', 'default': 60},
    'quorum': {'type': 'bool', 'default': True},
    'patience': {'type': 'int', 'default': 0},
    'drain': {'type': 'int', 'default': -1},
}
