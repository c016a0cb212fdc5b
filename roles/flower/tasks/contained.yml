# Entry point that changes nothing: sets `flower_contained` to the service of the container, its file and its volume.
- name: Describe Flower
  ansible.builtin.set_fact:
    flower_contained:
      services: "{{ __flower_service.definitions | rabbitry.stack.resolved }}"
      files: "{{ [{'path': __flower_config_file, 'template': 'etc/rabbitry/flowerconfig.py.j2', 'when': flower_enabled | bool}] | rabbitry.stack.resolved }}"
      volumes: "{{ {__flower_name: __flower_state_dir} if flower_enabled | bool else {} }}"
      ports: "{{ {__flower_name: flower_port | int} if flower_enabled | bool else {} }}"
  no_log: true
