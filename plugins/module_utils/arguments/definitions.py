"""The arguments of the module `definitions`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'url': {'type': 'str', 'default': 'http://127.0.0.1:15672'},
    'amqp_port': {'type': 'int', 'default': 5672},
    'username': {'type': 'str', 'required': True},
    'definitions': {'type': 'dict', 'required': True},
    'prune': {'type': 'bool', 'default': False},
    'remove_unlisted': {'type': 'bool', 'default': False},
    'left_alone': {'type': 'list', 'elements': 'str', 'default': []},
    'nodes': {'type': 'list', 'elements': 'str', 'default': []},
    'document': {'type': 'path'},
    'rabbitmqctl': {'type': 'path', 'default': '/usr/sbin/rabbitmqctl'},
    'plugins': {'type': 'list', 'elements': 'str', 'default': []},
    'enabled_plugins': {'type': 'path', 'default': '/etc/rabbitmq/enabled_plugins'},
    'ledgers': {'type': 'path', 'default': '/var/lib/rabbitry/ledger'},
    'timeout': {'type': 'int', 'default': 60},
}
