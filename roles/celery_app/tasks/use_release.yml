# Tests the release with its virtual environment, runs its commands, and lets the links `current` and `venv` lead to them.
- name: Release is created
  module_defaults:
    rabbitry.stack.release:
      owner: "{{ __celery_app_owner }}"
      home: "{{ celery_app_home }}"
      source: "{{ __celery_app_built.source.root }}"
      exclude: "{{ celery_app_exclude }}"
      cache: "{{ celery_app_cache }}"
      package: "{{ [__celery_app_built.source.shown, __celery_app_built.source.identity] | join(' ') if __celery_app_built.source.package else '' }}"
      existing: "{{ __celery_app_built.source.existing }}"
      kept: "{{ __celery_app_stays | default(false) }}"
      origin: "{{ __celery_app_built.source.origin }}"
      venv: "{{ __celery_app_built.venv }}"
      module: "{{ celery_app_module }}"
      queues: "{{ celery_app_consumed }}"
      pools: "{{ celery_app_pools }}"
      beat: "{{ celery_app_beat }}"
      before_servers: "{{ __celery_app_before_servers | default(false) }}"
      keeps_backend: "{{ celery_app_facts.keeps_backend | default(false) and celery_app_results == 'redis' }}"
      programs: "{{ celery_app_programs }}"
      facts: "{{ celery_app_facts }}"
      user: "{{ celery_app_user }}"
      environment_file: "{{ __celery_app_environment_file }}"
      data: "{{ __celery_app_data_dir }}"
      writable: "{{ celery_app_writable }}"
      public: "{{ celery_app_public }}"
      build_commands: "{{ celery_app_build_commands }}"
      collectstatic: "{{ celery_app_collectstatic }}"
      packages: "{{ __celery_app_built.source.packages }}"
      command_seconds: "{{ celery_app_release_seconds }}"
      again: "{{ __celery_app_is_deployment }}"
      keep: "{{ celery_app_keep_releases }}"
  vars:
    # Another host stands in while the first one is left out of the run.
    __celery_app_runs_commands: "{{ celery_app_release_first | bool or __celery_app_stands_in | default(false) }}"
    # With several hosts, no host uses a release that cannot be imported on another host, or whose commands have failed.
    __celery_app_waits_for_all_hosts: "{{ celery_app_release_shared | bool and __celery_app_commands | length > 0 }}"
  block:
    - name: Release can be imported on every host
      rabbitry.stack.release:
        switch: false
      when: __celery_app_waits_for_all_hosts
      any_errors_fatal: true

    - name: Commands of the release have run
      rabbitry.stack.release:
        commands: "{{ __celery_app_commands }}"
        switch: false
      when: __celery_app_waits_for_all_hosts and __celery_app_runs_commands
      any_errors_fatal: true

    - name: Release is the application's source
      rabbitry.stack.release:
        commands: "{{ __celery_app_commands if __celery_app_runs_commands and not __celery_app_waits_for_all_hosts else [] }}"
        switch: "{{ __celery_app_switch }}"
      register: __celery_app_release
