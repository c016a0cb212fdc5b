# Entry point, also used by main: Python creates the virtual environment, and building Python packages may need further packages.
- name: System packages are installed
  rabbitry.stack.packages:
    owner: "{{ __celery_app_owner }}"
    names: "{{ __celery_app_packages }}"
  vars:
    __celery_app_family: "{{ ansible_facts.os_family | default('Debian') }}"
    __celery_app_major: "{{ ansible_facts.distribution_major_version | default('') }}"
    # Python with its module venv. Homebrew's has it, and RHEL 9's own Python is too old.
    __celery_app_python_packages:
      Debian: [python3-venv]
      RedHat: "{{ ['python3.12'] if __celery_app_major | string == '9' else ['python3'] }}"
    __celery_app_packages: >-
      {{ ([] if celery_app_uv else __celery_app_python_packages.get(__celery_app_family, []))
        + celery_app_packages | rabbitry.stack.system_packages(__celery_app_family, __celery_app_major) }}
  when: __celery_app_packages | length > 0
