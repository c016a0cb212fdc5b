# Adds the description of one application, `wiring_app`, to `contents_apps`, for a stack in containers.
- name: Describe the application by its roles
  ansible.builtin.include_role:
    name: rabbitry.stack.{{ contents_role }}
    tasks_from: contained
    rolespec_validate: false
  loop: [celery_app, celery_worker, celery_beat, flower]
  loop_control:
    loop_var: contents_role
  vars:
    celery_app_contained_arguments:
      reads_source: "{{ wiring_app.label not in rabbitry_plan.kept }}"

- name: Add the application to the list
  ansible.builtin.set_fact:
    contents_apps: "{{ [contents_before, [contents_this]] | flatten(levels=1) }}"
  vars:
    contents_before: "{{ [] if wiring_app.label == wiring_released_apps[0].label else contents_apps }}"
    contents_this:
      label: "{{ wiring_app.label }}"
      kept: "{{ wiring_app.label in rabbitry_plan.kept }}"
      files: "{{ celery_app_contained.files + flower_contained.files }}"
      services: "{{ celery_worker_contained.services + celery_beat_contained.services + flower_contained.services }}"
      volumes: "{{ celery_beat_contained.volumes | combine(flower_contained.volumes) }}"
      ports: "{{ flower_contained.ports }}"
      image: "{{ celery_app_contained.image }}"
      release: "{{ celery_app_contained.release }}"
  no_log: true
