# Records what `site` has applied on each host, and removes the marks of lock.yml.
- name: Unlock the hosts
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Record that the host is set up
      ansible.builtin.import_tasks: ../tasks/seal_host.yml

- name: Unlock the unchanged hosts
  hosts: "{{ 'rabbitry_settled' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Mark the host as free
      rabbitry.stack.seal:
        state: free
      when: stack_watch and groups.rabbitry_stale | default([]) | length > 0
