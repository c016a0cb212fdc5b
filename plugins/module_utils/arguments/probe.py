"""The arguments of the module `probe`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'servers': {'type': 'list', 'elements': 'str', 'default': [], 'choices': ['rabbitmq', 'redis']},
    'packages': {'type': 'list', 'elements': 'str', 'default': ['rabbitmq-server', 'redis-server', 'valkey-server', 'erlang-base']},
    'disks': {'type': 'list', 'elements': 'path', 'default': []},
    'node_name': {'type': 'str', 'default': 'rabbit@localhost'},
    'ledgers': {'type': 'path', 'default': '/var/lib/rabbitry/ledger'},
    'username': {'type': 'str'},
    'password': {'type': 'str', 'no_log': True},
    'redis_password': {'type': 'str', 'default': '', 'no_log': True},
    'applications': {'type': 'list', 'elements': 'dict', 'default': []},
    'databases': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'name': {'type': 'str', 'default': ''}, 'url': {'type': 'str', 'default': '', 'no_log': True}}},
    'mirrors': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'name': {'type': 'str', 'default': ''}, 'url': {'type': 'str', 'default': '', 'no_log': True}}},
    'address': {'type': 'str', 'default': ''},
    'broker_data': {'type': 'str', 'default': ''},
    'peers': {'type': 'list', 'elements': 'dict', 'default': []},
    'closing': {'type': 'list', 'elements': 'int', 'default': []},
    'managed': {'type': 'dict', 'options': {'rabbitmq': {'type': 'dict', 'options': {'hosts': {'type': 'list', 'elements': 'str', 'required': True}, 'port': {'type': 'int', 'required': True}, 'tls': {'type': 'bool', 'default': False}, 'transient': {'type': 'str', 'default': ''}, 'logins': {'type': 'list', 'elements': 'dict', 'options': {'username': {'type': 'str'}, 'password': {'type': 'str', 'default': '', 'no_log': True}, 'vhost': {'type': 'str'}}}}}, 'redis': {'type': 'dict', 'options': {'hosts': {'type': 'list', 'elements': 'str', 'required': True}, 'port': {'type': 'int', 'required': True}, 'tls': {'type': 'bool', 'default': False}, 'username': {'type': 'str', 'default': ''}, 'password': {'type': 'str', 'default': '', 'no_log': True}, 'databases': {'type': 'list', 'elements': 'int', 'default': []}, 'tasks_database': {'type': 'int', 'default': 0}, 'uses': {'type': 'list', 'elements': 'str', 'default': []}, 'result_prefix': {'type': 'str', 'default': ''}, 'tasks_prefix': {'type': 'str', 'default': ''}}}, 'ca': {'type': 'str', 'default': ''}}},
    'upgrades': {'type': 'bool', 'default': False},
    'brokers': {'type': 'dict', 'options': {'kinds': {'type': 'list', 'elements': 'str', 'default': []}, 'unless': {'type': 'str', 'default': ''}, 'settle': {'type': 'int', 'default': 0}, 'username': {'type': 'str', 'default': ''}, 'password': {'type': 'str', 'default': '', 'no_log': True}, 'backend_password': {'type': 'str', 'default': '', 'no_log': True}, 'apps': {'type': 'list', 'elements': 'dict', 'default': []}}},
}
