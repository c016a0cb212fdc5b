"""The arguments of the module `rollout`. Written by `./inv render` from its DOCUMENTATION."""

from typing import TypedDict

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'home': {'type': 'path', 'default': '/opt/rabbitry'},
    'release': {'type': 'str', 'default': ''},
    'venv': {'type': 'str', 'default': ''},
    'part': {'type': 'str', 'default': 'workers', 'choices': ['workers', 'others', 'all']},
    'by': {'type': 'str', 'default': 'deploy', 'choices': ['deploy', 'rollback', 'up']},
    'later': {'type': 'list', 'elements': 'str', 'default': []},
    'run': {'type': 'str', 'default': ''},
    'module': {'type': 'str', 'required': True},
    'user': {'type': 'str', 'default': ''},
    'environment_file': {'type': 'str', 'default': ''},
    'deadline': {'type': 'int', 'default': 60},
    'outcomes': {'type': 'bool', 'default': True},
    'smoke_tasks': {'type': 'list', 'elements': 'dict', 'default': []},
    'despite_failures': {'type': 'bool', 'default': False},
    'keep': {'type': 'int', 'default': 3},
}


class RolloutArguments(TypedDict):
    """The values for ARGUMENTS."""

    owner: str
    home: str
    release: str
    venv: str
    part: str
    by: str
    later: list[str]
    run: str
    module: str
    user: str
    environment_file: str
    deadline: int
    outcomes: bool
    smoke_tasks: list[dict[str, object]]
    despite_failures: bool
    keep: int
