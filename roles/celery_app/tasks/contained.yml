# Entry point that changes nothing: sets `celery_app_contained` to the files for containers and the content of their image.
#   reads_source: false for an application that keeps its image.
---
- name: Source is fetched
  ansible.builtin.import_tasks: source.yml
  vars:
    celery_app_source_arguments:
      fetch: "{{ celery_app_contained_arguments.reads_source }}"

- name: Describe the application
  ansible.builtin.set_fact:
    celery_app_contained:
      files:
        - path: "{{ __celery_app_environment_file }}"
          content: "{{ lookup('ansible.builtin.template', 'etc/rabbitry/celery.env.j2') }}"
        - path: "{{ celery_app_home }}/lib/stack_settings.json"
          content: "{{ lookup('ansible.builtin.template', 'lib/stack_settings.json.j2') }}"
          mode: "0640"
          group: "{{ celery_app_group }}"
      image:
        home: "{{ celery_app_home }}"
        account: "{{ celery_app_user }}"
        files: "{{ celery_app_home | rabbitry.stack.celery_library + __celery_app_files | rabbitry.stack.resolved }}"
        uv: "{{ lookup('ansible.builtin.file', 'locks/uv.txt') }}"
        index: "{{ celery_app_index }}"
        mirror: "{{ celery_app_python_mirror }}"
        source: "{{ __celery_app_fetched.root }}"
        commit: "{{ __celery_app_fetched.origin.commit }}"
        exclude: "{{ celery_app_exclude }}"
        package: "{{ __celery_app_fetched.package }}"
        system_packages: "{{ celery_app_packages | rabbitry.stack.system_packages }}"
        directories: "{{ celery_app_directories | rabbitry.stack.own_directories(celery_app_user, celery_app_group) }}"
        packages: "{{ __celery_app_fetched.files }}"
        environment:
          lock: "{{ __celery_app_lock }}"
          own: "{{ __celery_app_fetched.lock }}"
          wanted: "{{ __celery_app_fetched.wanted }}"
          leading: "{{ __celery_app_fetched.leading }}"
          python: "{{ celery_app_python }}"
          wish: "{{ __celery_app_fetched.wish }}"
        build:
          commands: "{{ celery_app_build_commands }}"
          writable: "{{ celery_app_writable }}"
          collectstatic: "{{ celery_app_collectstatic | bool }}"
      release:
        packages: "{{ __celery_app_fetched.packages }}"
        module: "{{ celery_app_module }}"
        pools: "{{ celery_app_pools }}"
        beat: "{{ celery_app_beat | bool }}"
        commands: "{{ celery_app_release_commands }}"
        seconds: "{{ celery_app_release_seconds }}"
        environment_file: "{{ __celery_app_environment_file }}"
  vars:
    # The volume that all containers of an application share.
    __celery_app_data_dir: /var/tmp
    # The image has these beside the library. The files above have passwords, and are mounted.
    __celery_app_files:
      - path: "{{ celery_app_trusted_ca_file }}"
        content: "{{ celery_app_trusted_ca }}"
        mode: "0644"
        when: "{{ celery_app_trusted_ca_file is truthy }}"
  no_log: true
