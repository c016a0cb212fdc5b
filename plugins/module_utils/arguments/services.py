"""The arguments of the module `services`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'default': ''},
    'services': {'type': 'list', 'elements': 'dict'},
    'names': {'type': 'list', 'elements': 'str', 'default': []},
    'other_than': {'type': 'list', 'elements': 'str', 'default': []},
    'servers': {'type': 'bool', 'default': True},
    'state': {'type': 'str', 'default': 'started', 'choices': ['started', 'stopped', 'restarted', 'present', 'absent']},
    'reason': {'type': 'str', 'default': ''},
    'supervisor': {'type': 'str', 'default': '', 'choices': ['', 'systemd', 'supervisord', 'launchd']},
    'prune': {'type': 'bool', 'default': True},
    'wait': {'type': 'bool', 'default': True},
    'programs': {'type': 'dict', 'default': {}},
    'packages': {'type': 'dict'},
    'data': {'type': 'dict', 'options': {'service': {'type': 'str', 'required': True}, 'path': {'type': 'path', 'required': True}, 'usual': {'type': 'path', 'required': True}, 'content': {'type': 'list', 'elements': 'str', 'required': True}, 'unused': {'type': 'list', 'elements': 'str', 'default': []}, 'files': {'type': 'list', 'elements': 'str', 'default': []}, 'others': {'type': 'list', 'elements': 'str', 'default': []}, 'keep': {'type': 'str', 'default': ''}, 'brought': {'type': 'list', 'elements': 'path', 'default': []}, 'appended': {'type': 'list', 'elements': 'str', 'default': []}, 'synchronous': {'type': 'list', 'elements': 'path', 'default': []}, 'first_start': {'type': 'list', 'elements': 'str', 'default': []}, 'username': {'type': 'str', 'default': ''}, 'password': {'type': 'str', 'default': '', 'no_log': True}}},
    'place': {'type': 'dict'},
    'selinux': {'type': 'dict'},
    'trial': {'type': 'dict', 'options': {'service': {'type': 'str', 'required': True}, 'command': {'type': 'list', 'elements': 'str', 'required': True}, 'reads': {'type': 'list', 'elements': 'path', 'required': True}, 'refusal': {'type': 'str', 'required': True}, 'settings': {'type': 'dict', 'required': True}}},
    'sandbox': {'type': 'dict', 'options': {'service': {'type': 'str', 'required': True}, 'options': {'type': 'dict', 'required': True}, 'relaxed': {'type': 'dict', 'required': True}}},
}
