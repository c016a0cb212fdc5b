# The module installs packages, writes files, restarts changed services, and waits until all of them are ready.
- name: Set up packages, files and services of {{ service_owner }}
  rabbitry.stack.services:
    owner: "{{ service_owner }}"
    services: "{{ __service_services }}"
    state: "{{ service_state }}"
    supervisor: "{{ service_supervisor }}"
    prune: "{{ service_prune }}"
    wait: "{{ service_wait }}"
    programs: "{{ __service_programs }}"
    packages: "{{ service_packages | rabbitry.stack.resolved or omit }}"
    data: "{{ service_data or omit }}"
    place: "{{ service_place | rabbitry.stack.resolved or omit }}"
    selinux: "{{ service_selinux | rabbitry.stack.resolved or omit }}"
    sandbox: "{{ service_sandbox or omit }}"
  register: __service_result
