"""The arguments of the module `member`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'state': {'type': 'str', 'required': True, 'choices': ['leaving', 'revived', 'joined', 'stopped', 'forgotten', 'alone']},
    'node': {'type': 'str', 'default': ''},
    'nodes': {'type': 'list', 'elements': 'str', 'required': True},
    'group_size': {'type': 'int', 'required': True},
    'url': {'type': 'str', 'required': True},
    'username': {'type': 'str', 'required': True},
    'password': {'type': 'str', 'required': True, 'no_log': True},
    'rebalance': {'type': 'bool', 'default': False},
    'rabbitmqctl': {'type': 'path', 'default': '/usr/sbin/rabbitmqctl'},
    'timeout': {'type': 'int', 'default': 120},
}
