# Entry point for `site`: takes the steps of main.yml before the servers are changed, so that nothing is changed for a release that
# cannot be imported. Its commands are left to run_release_commands.yml.
#   installs_packages: false if packages.yml has run already.
#   reads_source: false gives the application only its configuration.
#   keeps_release: the release in use stays in place of the source. It gets the source's settings, so it is imported with them.
#   before_servers: broker and backend may not run yet, or not at their new addresses.
#   repairs: as in release.yml.
#   in_turn: the programs keep their code until replace_programs.yml replaces them.
- name: Install the system packages
  ansible.builtin.import_tasks: packages.yml
  when: celery_app_build_for_site_arguments.installs_packages

- name: Create the account, the directories and the configuration
  ansible.builtin.import_tasks: files.yml

- name: Fetch the source
  ansible.builtin.import_tasks: source.yml
  when: celery_app_build_for_site_arguments.reads_source

- name: Build the virtual environment
  ansible.builtin.import_tasks: venv.yml
  when: celery_app_build_for_site_arguments.reads_source

- name: Build and import the release, and put it in use unless that has to wait
  vars:
    __celery_app_waits: "{{ celery_app_release_commands | length > 0 or (celery_app_build_for_site_arguments.in_turn and not __celery_app_has_no_digest) }}"
  block:
    - name: Build and import the release
      ansible.builtin.import_tasks: release.yml
      vars:
        celery_app_release_arguments:
          source: "{{ __celery_app_no_source if celery_app_build_for_site_arguments.keeps_release else __celery_app_fetched }}"
          venv: "{{ '' if celery_app_build_for_site_arguments.keeps_release else __celery_app_venv.path }}"
          commands: []
          repairs: "{{ celery_app_build_for_site_arguments.repairs }}"
          switch: "{{ not __celery_app_waits }}"
          kept: "{{ celery_app_build_for_site_arguments.keeps_release }}"
          before_servers: "{{ celery_app_build_for_site_arguments.before_servers }}"
      when: celery_app_build_for_site_arguments.reads_source or celery_app_build_for_site_arguments.keeps_release

    # The next application's results take the place of these.
    - name: Store the result of the build
      ansible.builtin.set_fact:
        __celery_app_prepared: "{{ __celery_app_prepared | default({}) | combine({celery_app_home: __celery_app_build}) }}"
      vars:
        __celery_app_build:
          source: "{{ __celery_app_fetched }}"
          venv: "{{ __celery_app_venv.path }}"
          pair: "{{ __celery_app_no_pair if __celery_app_has_no_digest else __celery_app_new_pair }}"
      when: celery_app_build_for_site_arguments.reads_source and __celery_app_waits
