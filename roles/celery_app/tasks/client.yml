# Entry point that changes nothing: sets `celery_app_client` to what a program outside of the release needs to be like one in it.
- name: Describe the application for clients
  ansible.builtin.set_fact:
    celery_app_client:
      variables: "{{ __celery_app_variables | rabbitry.stack.environment_texts }}"
      stated: >-
        {{ __celery_app_optional_environment | dict2items | selectattr('key', 'in', ['DJANGO_SETTINGS_MODULE', 'SECRET_KEY', 'DATABASE_URL'])
          | selectattr('value') | items2dict | combine(celery_app_environment) | list }}
      module: "{{ celery_app_module }}"
      scheduler: "{{ celery_app_defaults.scheduler | default('') }}"
      files: "{{ celery_app_home | rabbitry.stack.celery_library + __celery_app_files | rabbitry.stack.resolved }}"
      home: "{{ celery_app_home }}"
      run: "{{ __celery_app_layout.run }}"
      source: "{{ celery_app_source or role_path ~ '/files/sample' }}"
      requirements: "{{ celery_app_requirements_file }}"
      venv: "{{ celery_app_venv }}"
      python: "{{ celery_app_python }}"
      python_mirror: "{{ celery_app_python_mirror }}"
      index: "{{ celery_app_index }}"
      lock: "{{ __celery_app_lock }}"
      release_commands: "{{ celery_app_release_commands }}"
  vars:
    __celery_app_files:
      - path: "{{ celery_app_home }}/lib/stack_settings.json"
        template: lib/stack_settings.json.j2
        mode: "0640"
        group: "{{ celery_app_group }}"
      - path: "{{ celery_app_trusted_ca_file }}"
        content: "{{ celery_app_trusted_ca }}"
        mode: "0644"
        when: "{{ celery_app_trusted_ca_file is truthy }}"
  no_log: true
