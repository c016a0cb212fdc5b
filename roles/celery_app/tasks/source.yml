# Entry point that changes no host: fetches the application's source, and sets `__celery_app_fetched` to its place and its packages.
#   fetch (optional): false reads nothing.
#   folder (optional): a working folder, to read in place of the source and of an existing virtual environment.
#   set (optional): the Celery set, in place of `celery_app_set`.
- name: Source is on the machine that runs Ansible
  rabbitry.stack.source:
    source: "{{ celery_app_source_arguments.folder | default(celery_app_source) }}"
    sample: "{{ role_path }}/files/sample"
    module: "{{ celery_app_module }}"
    requirements: "{{ celery_app_requirements_file }}"
    install: "{{ celery_app_install }}"
    venv: "{{ '' if celery_app_source_arguments.folder is defined else celery_app_venv }}"
    exclude: "{{ celery_app_exclude }}"
    constraints: "{{ celery_app_constraints }}"
    groups: "{{ celery_app_groups }}"
    extras: "{{ celery_app_extras }}"
    fetch: "{{ celery_app_source_arguments.fetch | default(true) }}"
    set: "{{ celery_app_source_arguments.set | default(celery_app_set) }}"
    cache: "{{ celery_app_cache }}"
    index: "{{ celery_app_index }}"
  register: __celery_app_fetched
