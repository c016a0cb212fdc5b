"""The arguments of the module `ownership`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'backend_password': {'type': 'str', 'default': '', 'no_log': True},
    'broker': {'type': 'dict', 'options': {'username': {'type': 'str', 'required': True}, 'password': {'type': 'str', 'required': True, 'no_log': True}}},
}
