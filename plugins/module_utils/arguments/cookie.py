"""The arguments of the module `cookie`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'value': {'type': 'str', 'required': True, 'no_log': True},
}
