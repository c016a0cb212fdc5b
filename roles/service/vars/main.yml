__service_services: "{{ service_description.definitions | rabbitry.stack.resolved }}"
__service_prunes: "{{ service_description.prune | default(service_prune | bool) }}"

# Programs that every service may need, by their path on the host.
__service_libexec: "{{ (ansible_facts | default({}) | rabbitry.stack.layout).libexec }}"

__service_programs: >-
  {{ {__service_libexec ~ '/launch': lookup('ansible.builtin.file', 'launch', rstrip=false),
      __service_libexec ~ '/supervisor-start': lookup('ansible.builtin.file', 'supervisor-start', rstrip=false),
      __service_libexec ~ '/rotate-logs': lookup('ansible.builtin.file', 'rotate-logs', rstrip=false),
      __service_libexec ~ '/end-leftovers': lookup('ansible.builtin.file', 'end-leftovers', rstrip=false)} }}
