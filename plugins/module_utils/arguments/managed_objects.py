"""The arguments of the module `managed_objects`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'hosts': {'type': 'list', 'elements': 'str', 'required': True},
    'port': {'type': 'int', 'required': True},
    'tls': {'type': 'bool', 'default': False},
    'ca': {'type': 'str', 'default': ''},
    'logins': {'type': 'list', 'elements': 'dict', 'required': True},
    'passwords': {'type': 'list', 'elements': 'str', 'default': [], 'no_log': True},
    'api': {'type': 'str', 'default': ''},
    'api_username': {'type': 'str', 'default': ''},
    'api_password': {'type': 'str', 'default': '', 'no_log': True},
    'definitions': {'type': 'dict', 'required': True},
}
