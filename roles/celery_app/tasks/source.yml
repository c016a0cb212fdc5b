# Fetches the application's source, for hosts and for images.
- name: Source is on the machine that runs Ansible
  rabbitry.stack.source:
    source: "{{ celery_app_source }}"
    sample: "{{ role_path }}/files/sample"
    module: "{{ celery_app_module }}"
    requirements: "{{ celery_app_requirements_file }}"
    install: "{{ celery_app_install }}"
    venv: "{{ celery_app_venv }}"
    exclude: "{{ celery_app_exclude }}"
    constraints: "{{ celery_app_constraints }}"
    groups: "{{ celery_app_groups }}"
    extras: "{{ celery_app_extras }}"
    fetch: "{{ not __celery_app_kept | default(false) }}"
    set: "{{ __celery_app_asked_set | default(celery_app_set) }}"
    cache: "{{ celery_app_cache }}"
    index: "{{ celery_app_index }}"
  register: __celery_app_fetched
