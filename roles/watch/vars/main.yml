__watch_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__watch_user: "{{ __watch_layout.user or 'root' }}"

__watch_group: "{{ __watch_layout.group or 'root' }}"

__watch_program: "{{ __watch_layout.libexec }}/stack-watch"

__watch_state: "{{ __watch_layout.state }}/watch"

__watch_settings_file: "{{ __watch_layout.configuration }}/watch.json"

# Any host may have to send an alert. Other systems than these have no package that is sure to be there.
__watch_installs_apprise: "{{ watch_notify | select('match', 'apprise:') | list | length > 0 and ansible_facts.os_family | default('') == 'Debian' }}"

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

__watch_files:
  directories:
    - path: "{{ __watch_state }}"
      mode: "0700"
      user: "{{ __watch_user }}"
      group: "{{ __watch_group }}"
      data: true
  files:
    - path: "{{ __watch_program }}"
      content: "{{ 'watch.service' | rabbitry.stack.packed_program }}"
  secret_files:
    - path: "{{ __watch_settings_file }}"
      content: "{{ __watch_settings | to_json(sort_keys=true) }}"
      mode: "0600"
      user: "{{ __watch_user }}"
      group: "{{ __watch_group }}"

__watch_service:
  name: stack-watch
  description: Watcher of this host's services
  command: ["{{ watch_python }}", -S, "{{ __watch_program }}"]
  user: "{{ __watch_user }}"
  group: "{{ __watch_group }}"
  umask: "0077"
  runtime_dirs: [stack-watch]
  stop_timeout: 5
  ready:
    file: "{{ __watch_layout.run }}/stack-watch/ready"
    timeout: 60
  fresh: 90
  watch: ["{{ __watch_settings_file }}", "{{ __watch_program }}"]
