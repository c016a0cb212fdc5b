__flower_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__flower_suffix: "{{ '-' ~ flower_app if flower_app else '' }}"

__flower_config_file: "{{ __flower_layout.configuration }}/flowerconfig{{ __flower_suffix }}.py"

__flower_state_dir: "{{ __flower_layout.state }}/flower{{ __flower_suffix }}"

__flower_config: >-
  {{ flower_port | int | rabbitry.stack.flower_config(
    bind=flower_bind, user_name=flower_user_name, password=flower_password,
    database=(__flower_state_dir ~ '/flower.db') if flower_persist | bool else '',
    broker_api=flower_broker_api, broker_api_user=flower_broker_api_user,
    broker_api_password=flower_broker_api_password, url_prefix=flower_url_prefix,
    certificate=__flower_certificate_path if flower_certificate else '', ca_file=flower_ca_file, task_events=flower_task_events | bool,
    metrics_login=flower_metrics_login | bool) }}

__flower_certificate_path: "{{ __flower_layout.configuration }}/certificates/flower{{ __flower_suffix }}"

# Read again for each connection.
__flower_certificate_files: "{{ flower_certificate | rabbitry.stack.certificate_files(__flower_certificate_path, flower_user, flower_group) }}"

__flower_files:
  directories:
    - path: "{{ __flower_state_dir }}"
      mode: "0750"
      user: "{{ flower_user }}"
      group: "{{ flower_group }}"
  trees:
    - path: "{{ __flower_state_dir }}"
      user: "{{ flower_user }}"
      group: "{{ flower_group }}"
  secret_files: "{{ [__flower_config_entry] + __flower_certificate_files }}"

__flower_config_entry:
  path: "{{ __flower_config_file }}"
  content: "{{ __flower_config }}"
  mode: "0640"
  user: root
  group: "{{ flower_group }}"

__flower_scheme: "{{ 'https' if flower_certificate else 'http' }}"

# What stands before the path of every page, that of its health too: "" or "/flower".
__flower_path: "{{ ('/' ~ flower_url_prefix.strip('/')).rstrip('/') }}"

__flower_host: "{{ flower_reach or ('127.0.0.1' if flower_bind in ['', '0.0.0.0', '::'] else flower_bind) }}"
__flower_service:
  name: "stack-flower{{ __flower_suffix }}"
  description: Flower dashboard of {{ flower_module }}
  # Passwords stand in the configuration file: the command line can be read by everyone.
  command:
    - "{{ flower_home }}/venv/bin/celery"
    - -A
    - "{{ flower_module }}"
    - flower
    - --conf={{ __flower_config_file }}
  user: "{{ flower_user }}"
  group: "{{ flower_group }}"
  working_dir: "{{ flower_home }}/current"
  environment_file: "{{ flower_environment_file }}"
  umask: "0027"
  wait_for: "{{ flower_wait_for }}"
  # It ends at once, unless its broker went first.
  stop_timeout: 5
  ready:
    http: "{{ __flower_scheme }}://{{ __flower_host }}:{{ flower_port }}{{ __flower_path }}/healthcheck"
    status: 200
    timeout: 60
  watch: "{{ [__flower_config_file] + flower_home | rabbitry.stack.celery_watched }}"
