__backup_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__backup_user: "{{ __backup_layout.user or 'root' }}"

__backup_group: "{{ __backup_layout.group or 'root' }}"

__backup_state_directory:
  path: "{{ __backup_layout.state }}/backup"
  mode: "0700"
  user: "{{ __backup_user }}"
  group: "{{ __backup_group }}"
  data: true

__backup_key_file: "{{ __backup_layout.configuration }}/backup.key"

# age makes the private key of the user's key and this text, which is the same in each run.
__backup_salt: "rabbitry/{{ backup_environment }}"

__backup_recipient: "{{ backup_key | rabbitry.stack.backup_recipient(__backup_salt) }}"
