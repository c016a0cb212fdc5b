__flower_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__flower_suffix: "{{ '-' ~ flower_app if flower_app else '' }}"

__flower_name: "stack-flower{{ __flower_suffix }}"

__flower_config_file: "{{ __flower_layout.configuration }}/flowerconfig{{ __flower_suffix }}.py"

__flower_state_dir: "{{ __flower_layout.state }}/flower{{ __flower_suffix }}"

__flower_certificate_path: "{{ __flower_layout.configuration }}/certificates/flower{{ __flower_suffix }}"

# What stands before the path of every page, that of its health too: "" or "/flower".
__flower_url_path: "{{ ('/' ~ flower_url_prefix.strip('/')).rstrip('/') }}"

__flower_host: "{{ flower_reach or ('127.0.0.1' if flower_bind in ['', '0.0.0.0', '::'] else flower_bind) }}"

# All that a host gets, as the role service takes it.
__flower_service:
  owner: "flower{{ __flower_suffix }}"

  # No packages: Flower is in the application's virtual environment.
  place:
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

  definitions:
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
