# A host's turn with the application `rabbitry_each_app`: restarts the part `rabbitry_replaced` of its services.
- name: Write the definitions of the workers
  ansible.builtin.include_role:
    name: rabbitry.stack.celery_worker
    tasks_from: describe
  vars:
    wiring_app: "{{ rabbitry_each_app }}"
  when: rabbitry_by == 'up'

- name: Replace the programs
  ansible.builtin.import_role:
    name: rabbitry.stack.celery_app
    tasks_from: replace_programs
  vars:
    wiring_app: "{{ rabbitry_each_app }}"
    celery_app_replace_programs_arguments:
      by: "{{ rabbitry_by }}"
      part: "{{ rabbitry_replaced }}"
      is_last: "{{ rabbitry_is_last }}"
  when: rabbitry_pairs is undefined or inventory_hostname in rabbitry_pairs
