# Entry point for a caller that gives all variables, and so need not ask the host about the application.
- name: Flower is {{ flower_enabled | bool | ternary('running', 'gone') }}
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    tasks_from: "{{ __service_step | default('main') }}"
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: "flower{{ __flower_suffix }}"

    # No packages: Flower is in the application's virtual environment.
    service_place:
      when: "{{ flower_enabled | bool }}"
      directories:
        - path: "{{ __flower_state_dir }}"
          mode: "0750"
          user: "{{ flower_user }}"
          group: "{{ flower_group }}"
      secret_files:
        - path: "{{ __flower_config_file }}"
          template: etc/rabbitry/flowerconfig.py.j2
          mode: "0640"
          user: root
          group: "{{ flower_group }}"
        # Flower reads the three files again for each connection. The key comes first, so that it keeps what it has meanwhile.
        - path: "{{ __flower_certificate_path }}.key"
          content: "{{ flower_certificate.key }}"
          mode: "0400"
          user: "{{ flower_user }}"
          group: "{{ flower_group }}"
          when: "{{ flower_certificate is truthy }}"
        - path: "{{ __flower_certificate_path }}.crt"
          content: "{{ flower_certificate.certificate }}"
          mode: "0644"
          when: "{{ flower_certificate is truthy }}"
        - path: "{{ __flower_certificate_path }}-ca.crt"
          content: "{{ flower_certificate.ca }}"
          mode: "0644"
          when: "{{ flower_certificate is truthy }}"
      trees:
        - path: "{{ __flower_state_dir }}"
          user: "{{ flower_user }}"
          group: "{{ flower_group }}"

    service_definitions:
      - name: "{{ __flower_name }}"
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
          http: "{{ 'https' if flower_certificate else 'http' }}://{{ __flower_host }}:{{ flower_port }}{{ __flower_url_path }}/healthcheck"
          status: 200
          timeout: 60
        watch: "{{ [__flower_config_file] + flower_home | rabbitry.stack.celery_watched }}"
        when: "{{ flower_enabled | bool }}"
