## Names and paths

__celery_app_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"
# What tells the applications of a host apart, also in its ledgers.
__celery_app_suffix: "{{ '-' ~ celery_app_name if celery_app_name else '' }}"
__celery_app_owner: "celery_app{{ __celery_app_suffix }}"
__celery_app_environment_file: "{{ __celery_app_layout.configuration }}/celery{{ __celery_app_suffix }}.env"
# The application's own, for what it writes.
__celery_app_data_dir: "{{ __celery_app_layout.state }}/data{{ __celery_app_suffix }}"

__celery_app_lock: "{{ lookup('ansible.builtin.file', 'locks/' ~ __celery_app_fetched.set | default(celery_app_set) ~ '.txt') }}"

## Settings and environment variables

__celery_app_settings: "{{ celery_app_settings or ['default'] | rabbitry.stack.celery_settings(celery_set=celery_app_set) }}"

__celery_app_defaults: >-
  {{ celery_app_defaults | rabbitry.stack.celery_app_defaults(__celery_app_installed.applications | default(none),
    app=celery_app_name, has_settings=celery_app_settings | length > 0) }}

__celery_app_environment:
  RABBITRY_OWN_QUEUES: "{{ 'yes' if celery_app_own_queues | bool else '' }}"
  RABBITRY_TASK_LOG: "{{ 'yes' if celery_app_task_log | bool else 'no' }}"
  RABBITRY_TASK_OUTCOMES: "{{ 'yes' if celery_app_task_outcomes | bool else 'no' }}"
  RABBITRY_KEEP_FAILED_ARGUMENTS: "{{ 'yes' if celery_app_keep_failed_arguments | bool and celery_app_keep_failed_in_deploy | bool else 'no' }}"
  # Releases are read-only; this is the application's own directory, on each host another.
  RABBITRY_DATA: "{{ __celery_app_data_dir }}"
  # What root runs by hand leaves nothing behind among our files; releases come with their bytecode.
  PYTHONDONTWRITEBYTECODE: "1"
  RABBITRY_OPEN_FILES: "{{ celery_app_open_files | string }}"
  CELERY_BROKER_URL: "{{ celery_app_broker_url }}"

# Celery heeds CELERY_RESULT_BACKEND more than any setting; the other is for the probes alone.
__celery_app_backend_environment: >-
  {{ {'CELERY_RESULT_BACKEND' if celery_app_results == 'redis' else 'RABBITRY_RESULT_BACKEND': celery_app_result_backend} }}

# Those that are empty are not set.
__celery_app_optional_environment:
  # For clients that read neither Celery's settings nor the query of a URL.
  RABBITRY_CA_FILE: "{{ celery_app_trusted_ca_file }}"
  DJANGO_SETTINGS_MODULE: "{{ celery_app_django_settings }}"
  SECRET_KEY: "{{ celery_app_secret_key if celery_app_django_settings else '' }}"
  # A process gets its groups at its start, and a change of its environment restarts it.
  RABBITRY_GROUPS: "{{ celery_app_user_groups | sort | join(',') }}"
  DATABASE_URL: "{{ celery_app_database_url }}"
  # Apple's frameworks end a forked child that uses them. billiard before 4.3 forks on macOS; later ones spawn.
  OBJC_DISABLE_INITIALIZE_FORK_SAFETY: "{{ 'YES' if __celery_app_layout.prefix else '' }}"
  # Elsewhere the account's home is read-only, and libraries keep their caches below HOME.
  HOME: "{{ '' if __celery_app_layout.prefix else __celery_app_data_dir }}"

# The whole environment: the user's variables, those above, and those that give rabbitry_loader.py the settings.
__celery_app_variables: >-
  {{ celery_app_environment | rabbitry.stack.celery_app_variables(celery_app_home,
    always=[__celery_app_settings | rabbitry.stack.celery_loader_variables(**__celery_app_defaults),
      __celery_app_environment, __celery_app_backend_environment],
    optional=__celery_app_optional_environment) }}

## Releases

# The release and the virtual environment that this run has made.
__celery_app_new_pair: {release: "{{ __celery_app_release.digest }}", venv: "{{ __celery_app_release.venv }}"}
# What the modules get for a release that stays as it is.
__celery_app_no_pair: {release: "", venv: ""}
__celery_app_no_source: {root: "", package: "", existing: "", origin: {}, packages: {}}
# The host's own code or environment has no digest: the links lead there at once.
__celery_app_has_no_digest: "{{ celery_app_venv != '' or celery_app_source is match('existing:') }}"
