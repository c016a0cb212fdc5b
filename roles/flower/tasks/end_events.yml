# Entry point for the time before the workers restart without task events. A running Flower would switch those on again within 5 seconds.
- name: Check whether Flower still switches the events on
  ansible.builtin.find:
    paths: "{{ __flower_config_file | dirname }}"
    patterns: "{{ __flower_config_file | basename }}"
    contains: '(?s)\A(?!.*\nenable_events = False\n)'
    read_whole_file: true
  register: __flower_with_events

- name: Restart Flower with its new settings
  ansible.builtin.include_tasks: services.yml
  when: __flower_with_events.matched > 0
