"""The arguments of the module `evidence`. Written by `./inv render` from its DOCUMENTATION."""

# ruff: noqa: E501, RUF100
# fmt: off
from .spec import Spec

ARGUMENTS: Spec = {
    'collector': {'type': 'str', 'default': 'evidence.collect', 'choices': ['evidence.collect', 'evidence.status', 'watch.report', 'watch.trial']},
    'stack': {'type': 'dict', 'required': True},
    'secrets': {'type': 'dict', 'required': True, 'no_log': True},
    'host': {'type': 'str', 'required': True},
}
