# Refuses while a run from another checkout works on a host, and marks each host that will be changed. steps/seal_hosts.yml
# removes the mark at the end, so a mark that is left shows that a run stopped halfway.
- name: Begin
  hosts: rabbitry_stale
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Say that a run begins
      rabbitry.stack.seal:
        state: absent
        env: "{{ stack_env }}"
        passwords_of: "{{ stack_state_dir }}"
