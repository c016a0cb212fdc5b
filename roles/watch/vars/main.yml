__watch_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__watch_user: "{{ __watch_layout.user or 'root' }}"

__watch_group: "{{ __watch_layout.group or 'root' }}"

# Passwords and the addresses of messages: only the watcher reads them.
__watch_settings:
  stack: "{{ lookup('ansible.builtin.file', watch_stack_file) | from_json }}"
  secrets: "{{ watch_secrets }}"
  host: "{{ watch_host }}"
  notify: "{{ watch_notify }}"
  ping: "{{ watch_ping }}"
  restart: "{{ watch_restart | bool }}"
  program: "{{ watch_program }}"
  option: "{{ watch_option }}"
  bind: "{{ watch_bind }}"
  port: "{{ watch_port | int }}"
