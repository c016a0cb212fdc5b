"""The arguments of the module `place`. Written by `./inv render` from its DOCUMENTATION."""

from .spec import Spec

ARGUMENTS: Spec = {
    'owner': {'type': 'str', 'required': True},
    'groups': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'name': {'type': 'str', 'required': True}}},
    'users': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'name': {'type': 'str', 'required': True}, 'group': {'type': 'str', 'required': True}, 'home': {'type': 'str', 'default': '/nonexistent'}, 'shell': {'type': 'str', 'default': '/usr/sbin/nologin'}, 'comment': {'type': 'str', 'default': ''}, 'groups': {'type': 'list', 'elements': 'str', 'default': []}}},
    'directories': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'mode': {'type': 'str', 'default': '0755'}, 'user': {'type': 'str', 'default': 'root'}, 'group': {'type': 'str', 'default': 'root'}, 'take_over': {'type': 'bool', 'default': True}, 'data': {'type': 'bool', 'default': False}}},
    'files': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'content': {'type': 'raw', 'required': True}, 'mode': {'type': 'str', 'default': '0644'}, 'user': {'type': 'str', 'default': 'root'}, 'group': {'type': 'str', 'default': 'root'}, 'keeps_added': {'type': 'bool', 'default': False}}},
    'secret_files': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'content': {'type': 'raw', 'required': True, 'no_log': True}, 'mode': {'type': 'str', 'default': '0644'}, 'user': {'type': 'str', 'default': 'root'}, 'group': {'type': 'str', 'default': 'root'}, 'keeps_added': {'type': 'bool', 'default': False}}},
    'links': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'target': {'type': 'str', 'required': True}}},
    'absent': {'type': 'list', 'elements': 'str', 'default': []},
    'trees': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'path': {'type': 'str', 'required': True}, 'user': {'type': 'str', 'default': ''}, 'group': {'type': 'str', 'default': ''}, 'also': {'type': 'list', 'elements': 'str', 'default': []}, 'directory_mode': {'type': 'str'}, 'file_mode': {'type': 'str'}, 'directory_least': {'type': 'str'}, 'file_least': {'type': 'str'}, 'rules': {'type': 'list', 'elements': 'dict', 'default': [], 'options': {'name': {'type': 'str', 'required': True}, 'user': {'type': 'str', 'default': ''}, 'group': {'type': 'str', 'default': ''}, 'also': {'type': 'list', 'elements': 'str', 'default': []}, 'directory_mode': {'type': 'str'}, 'file_mode': {'type': 'str'}, 'directory_least': {'type': 'str'}, 'file_least': {'type': 'str'}}}, 'user_data': {'type': 'bool', 'default': False}, 'guarded': {'type': 'bool', 'default': True}, 'depth': {'type': 'int'}}},
}
