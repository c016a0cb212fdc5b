"""The arguments of the module `ownership`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'backend_password': {'type': 'str', 'default': '', 'no_log': True},
    'broker': {'type': 'dict', 'options': {'username': {'type': 'str', 'required': True}, 'password': {'type': 'str', 'required': True, 'no_log': True}}},
}
