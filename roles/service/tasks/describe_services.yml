# A step for other roles that changes nothing: sets `__service_described` to the services of `service_definitions`.
- name: Describe the services
  ansible.builtin.set_fact:
    __service_described:
      services: "{{ __service_services }}"
