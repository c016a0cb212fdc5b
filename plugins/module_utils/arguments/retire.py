"""The arguments of the module `retire`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'owners': {'type': 'list', 'elements': 'str'},
    'data': {'type': 'list', 'elements': 'path'},
    'keep_data': {'type': 'bool', 'default': False},
}
