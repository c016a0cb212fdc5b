# Entry point for other roles: applies `service_description`, whose keys are variables of this role without `service_`, as in main.yml.
# The module installs packages, writes files, restarts changed services, and waits until all of them are ready.
- name: Set up packages, files and services of {{ service_description.owner }}
  rabbitry.stack.services:
    owner: "{{ service_description.owner }}"
    services: "{{ __service_services }}"
    state: "{{ service_state }}"
    supervisor: "{{ service_supervisor }}"
    prune: "{{ __service_prunes }}"
    wait: "{{ service_description.wait | default(service_wait | bool) }}"
    programs: "{{ __service_programs }}"
    packages: "{{ service_description.packages | default({}) | rabbitry.stack.resolved or omit }}"
    data: "{{ service_description.data | default({}) or omit }}"
    place: "{{ service_description.place | default({}) | rabbitry.stack.resolved or omit }}"
    selinux: "{{ service_description.selinux | default({}) | rabbitry.stack.resolved or omit }}"
    trial: "{{ service_description.trial | default({}) or omit }}"
    sandbox: "{{ service_description.sandbox | default({}) or omit }}"
  register: __service_result
