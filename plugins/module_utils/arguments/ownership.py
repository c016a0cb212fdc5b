"""The arguments of the module `ownership`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'backend_password': {'type': 'str', 'default': '', 'no_log': True},
}
