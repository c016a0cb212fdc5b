"""The arguments of the module `earlier_report`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'home': {'type': 'path', 'required': True},
    'release': {'type': 'str', 'required': True},
    'run': {'type': 'str', 'default': ''},
    'facts': {'type': 'dict', 'required': True},
}
