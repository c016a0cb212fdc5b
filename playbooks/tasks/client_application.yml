# Writes description.json of one application, `wiring_app`, to the folder `rabbitry_directory`.
# With `rabbitry_folder` it writes packages.json instead: the packages that the project in that folder needs.
- name: Write the description
  when: rabbitry_folder is undefined
  block:
    - name: Describe the application
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: client
        rolespec_validate: false

    - name: Describe the application's workers and programs
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_worker
        tasks_from: contained
        rolespec_validate: false

    - name: Describe the application's beat
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_beat
        tasks_from: contained
        rolespec_validate: false

    - name: Write description.json
      rabbitry.stack.document:
        directory: "{{ rabbitry_directory }}"
        documents:
          description.json: "{{ celery_app_client | combine(client_more) }}"
      vars:
        client_more:
          services: "{{ celery_worker_contained.services + celery_beat_contained.services }}"
          containers: "{{ rabbitry_plan.containers.brokers if wiring_contained else [] }}"

- name: Write the packages
  when: rabbitry_folder is defined
  block:
    - name: Read the packages of the project
      ansible.builtin.include_role:
        name: rabbitry.stack.celery_app
        tasks_from: source
        rolespec_validate: false
      vars:
        celery_app_source_arguments:
          folder: "{{ rabbitry_folder }}"
          # The working folder may have other pins than the release.
          set: "{{ '' if wiring_app.own_set else wiring_app.celery_set }}"

    - name: Write packages.json
      rabbitry.stack.document:
        directory: "{{ rabbitry_directory }}"
        documents:
          packages.json: "{{ __celery_app_fetched }}"
