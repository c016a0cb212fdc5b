# Entry point that changes nothing: sets `flower_contained` to the service of the container, its file and its volume.
- name: Describe Flower
  ansible.builtin.set_fact:
    flower_contained:
      services: "{{ [__flower_service] if flower_enabled | bool else [] }}"
      files: "{{ [{'path': __flower_config_file, 'content': __flower_config}] if flower_enabled | bool else [] }}"
      volumes: "{{ {__flower_service.name: __flower_state_dir} if flower_enabled | bool else {} }}"
      ports: "{{ {__flower_service.name: flower_port | int} if flower_enabled | bool else {} }}"
  no_log: true
