"""The arguments of the module `model`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'makes_keys': {'type': 'bool', 'default': False},
}
