"""The arguments of the module `release`. Written by `./inv render` from its DOCUMENTATION."""

from typing import Any, TypedDict

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'home': {'type': 'path', 'default': '/opt/rabbitry'},
    'source': {'type': 'str', 'default': ''},
    'exclude': {'type': 'list', 'elements': 'str', 'default': []},
    'cache': {'type': 'str', 'default': ''},
    'existing': {'type': 'str', 'default': ''},
    'kept': {'type': 'bool', 'default': False},
    'report_of': {'type': 'str'},
    'run': {'type': 'str', 'default': ''},
    'package': {'type': 'str', 'default': ''},
    'origin': {'type': 'dict', 'default': {}},
    'venv': {'type': 'str', 'default': ''},
    'module': {'type': 'str', 'default': ''},
    'queues': {'type': 'list', 'elements': 'str', 'default': []},
    'pools': {'type': 'list', 'elements': 'str', 'default': []},
    'beat': {'type': 'bool', 'default': False},
    'before_servers': {'type': 'bool', 'default': False},
    'keeps_backend': {'type': 'bool', 'default': False},
    'programs': {'type': 'list', 'elements': 'raw', 'default': []},
    'user': {'type': 'str', 'default': ''},
    'environment_file': {'type': 'str', 'default': ''},
    'data': {'type': 'str', 'default': ''},
    'writable': {'type': 'list', 'elements': 'str', 'default': []},
    'public': {'type': 'list', 'elements': 'str', 'default': []},
    'build_commands': {'type': 'list', 'elements': 'raw', 'default': []},
    'allow_development': {'type': 'list', 'elements': 'str', 'default': ['*']},
    'collectstatic': {'type': 'bool', 'default': True},
    'packages': {'type': 'dict', 'default': {}},
    'commands': {'type': 'list', 'elements': 'raw', 'default': []},
    'command_seconds': {'type': 'int', 'default': 1800},
    'switch': {'type': 'bool', 'default': True},
    'again': {'type': 'bool', 'default': False},
    'keep': {'type': 'int', 'default': 3},
    'digest': {'type': 'str', 'default': ''},
    'archive': {'type': 'path'},
}


class ReleaseArguments(TypedDict):
    """The values for ARGUMENTS."""

    owner: str
    home: str
    source: str
    exclude: list[str]
    cache: str
    existing: str
    kept: bool
    report_of: str
    run: str
    package: str
    origin: dict[str, object]
    venv: str
    module: str
    queues: list[str]
    pools: list[str]
    beat: bool
    before_servers: bool
    keeps_backend: bool
    programs: list[Any]
    user: str
    environment_file: str
    data: str
    writable: list[str]
    public: list[str]
    build_commands: list[Any]
    allow_development: list[str]
    collectstatic: bool
    packages: dict[str, object]
    commands: list[Any]
    command_seconds: int
    switch: bool
    again: bool
    keep: int
    digest: str
    archive: str
