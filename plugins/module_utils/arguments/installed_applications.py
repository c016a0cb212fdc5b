"""The arguments of the module `installed_applications`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'directory': {'type': 'str', 'default': ''},
    'labels': {'type': 'list', 'elements': 'str', 'default': []},
    'project': {'type': 'str', 'default': ''},
}
