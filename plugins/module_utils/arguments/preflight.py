"""The arguments of the module `preflight`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'env': {'type': 'str', 'default': ''},
    'full': {'type': 'bool', 'default': False},
    'only': {'type': 'str', 'default': ''},
    'deploys': {'type': 'str', 'default': ''},
    'ships': {'type': 'bool', 'default': False},
    'any_commit': {'type': 'bool', 'default': False},
    'keeps_releases': {'type': 'bool', 'default': False},
    'rebuilds': {'type': 'bool', 'default': False},
    'upgrades': {'type': 'bool', 'default': False},
    'alone': {'type': 'bool', 'default': False},
}
