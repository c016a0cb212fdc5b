# Builds the virtual environment for the fetched source. release.yml puts it in use, after the release was imported with it.
- name: Virtual environment has the packages of the lock file
  rabbitry.stack.venv:
    owner: "{{ __celery_app_owner }}"
    home: "{{ celery_app_home }}"
    lock: "{{ __celery_app_lock }}"
    own_lock: "{{ __celery_app_fetched.lock }}"
    requirements: "{{ __celery_app_fetched.wanted }}"
    leading: "{{ __celery_app_fetched.leading }}"
    package: "{{ __celery_app_fetched.package }}"
    package_digest: "{{ __celery_app_fetched.identity }}"
    files: "{{ __celery_app_fetched.files }}"
    use: "{{ celery_app_venv }}"
    python: "{{ celery_app_python }}"
    wish: "{{ __celery_app_fetched.wish }}"
    mirror: "{{ celery_app_python_mirror }}"
    uv: "{{ celery_app_uv }}"
    uv_lock: "{{ lookup('ansible.builtin.file', 'locks/uv.txt') }}"
    ca_file: "{{ celery_app_ca_file }}"
    index: "{{ celery_app_index }}"
    keep: "{{ celery_app_keep_releases }}"
  register: __celery_app_venv
