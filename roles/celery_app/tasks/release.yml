# Builds the release, imports it with its virtual environment, runs its commands, and lets the links `current` and `venv` lead to both.
#   source: the result of source.yml.
#   venv: the path of the virtual environment.
#   commands: those to run, on one of the application's hosts.
#   switch: false leaves the links as they are.
#   kept (optional): the release in use is imported, and none is built.
#   again (optional): a release that was rolled back is tried again.
#   before_servers (optional): broker and backend may not run yet.
#   repairs (optional): the release in use stays, and its values for development are not refused.
#   stands_in (optional): this host runs the commands, because the first one is left out of the run.
- name: Release is created
  module_defaults:
    rabbitry.stack.release:
      owner: "{{ __celery_app_owner }}"
      home: "{{ celery_app_home }}"
      source: "{{ celery_app_release_arguments.source.root }}"
      exclude: "{{ celery_app_exclude }}"
      cache: "{{ celery_app_cache }}"
      package: >-
        {{ [celery_app_release_arguments.source.shown, celery_app_release_arguments.source.identity] | join(' ')
          if celery_app_release_arguments.source.package else '' }}
      existing: "{{ celery_app_release_arguments.source.existing }}"
      kept: "{{ celery_app_release_arguments.kept | default(false) }}"
      origin: "{{ celery_app_release_arguments.source.origin }}"
      venv: "{{ celery_app_release_arguments.venv }}"
      module: "{{ celery_app_module }}"
      queues: "{{ celery_app_consumed }}"
      pools: "{{ celery_app_pools }}"
      beat: "{{ celery_app_beat }}"
      before_servers: "{{ celery_app_release_arguments.before_servers | default(false) }}"
      keeps_backend: "{{ celery_app_facts.keeps_backend | default(false) and celery_app_results == 'redis' }}"
      programs: "{{ celery_app_programs }}"
      facts: "{{ celery_app_facts }}"
      user: "{{ celery_app_user }}"
      environment_file: "{{ __celery_app_environment_file }}"
      data: "{{ __celery_app_data_dir }}"
      writable: "{{ celery_app_writable }}"
      public: "{{ celery_app_public }}"
      build_commands: "{{ celery_app_build_commands }}"
      allow_development: "{{ ['*'] if celery_app_release_arguments.repairs | default(false) else celery_app_allow_development }}"
      collectstatic: "{{ celery_app_collectstatic }}"
      packages: "{{ celery_app_release_arguments.source.packages }}"
      command_seconds: "{{ celery_app_release_seconds }}"
      again: "{{ celery_app_release_arguments.again | default(false) }}"
      keep: "{{ celery_app_keep_releases }}"
  vars:
    __celery_app_runs_commands: "{{ celery_app_release_first | bool or celery_app_release_arguments.stands_in | default(false) }}"
    # With several hosts, no host uses a release that cannot be imported on another host, or whose commands have failed.
    __celery_app_waits_for_all_hosts: "{{ celery_app_release_shared | bool and celery_app_release_arguments.commands | length > 0 }}"
  block:
    - name: Release can be imported on every host
      rabbitry.stack.release:
        switch: false
      when: __celery_app_waits_for_all_hosts
      any_errors_fatal: true

    - name: Commands of the release have run
      rabbitry.stack.release:
        commands: "{{ celery_app_release_arguments.commands }}"
        switch: false
      when: __celery_app_waits_for_all_hosts and __celery_app_runs_commands
      any_errors_fatal: true

    - name: Release is the application's source
      rabbitry.stack.release:
        commands: "{{ celery_app_release_arguments.commands if __celery_app_runs_commands and not __celery_app_waits_for_all_hosts else [] }}"
        switch: "{{ celery_app_release_arguments.switch }}"
      register: __celery_app_release
