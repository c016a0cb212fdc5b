"""The arguments of the module `together`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'hosts': {'type': 'list', 'elements': 'str', 'required': True},
    'rebuilds': {'type': 'bool', 'default': False},
}
