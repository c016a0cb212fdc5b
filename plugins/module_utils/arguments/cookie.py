"""The arguments of the module `cookie`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'value': {'type': 'str', 'required': True, 'no_log': True},
}
