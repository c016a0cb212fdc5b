"""The arguments of the module `redis_save`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'password': {'type': 'str', 'required': True, 'no_log': True},
    'timeout': {'type': 'int', 'default': 60},
}
