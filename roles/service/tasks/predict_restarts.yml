# Entry point for other roles that changes nothing: `__service_predicted.restarted` names the services that install.yml would restart.
- name: Find out which services will be restarted
  rabbitry.stack.services:
    owner: "{{ service_description.owner }}"
    services: "{{ __service_services }}"
    sandbox: "{{ service_description.sandbox | default({}) or omit }}"
  check_mode: true
  changed_when: false
  register: __service_predicted
