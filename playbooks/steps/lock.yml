# Marks the hosts as busy with `site`; unlock.yml removes the marks.

# The watchers of these hosts would report what the run stops on other hosts, such as the only worker of a queue.
- name: Lock the unchanged hosts
  hosts: "{{ 'rabbitry_settled' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  vars: {rabbitry_inner: true}
  tasks:
    - name: Mark the host as busy
      rabbitry.stack.seal:
        state: busy
      # The run of another user keeps the watcher silent already.
      failed_when: false
      when: stack_watch and groups.rabbitry_stale | default([]) | length > 0

- name: Lock the hosts
  hosts: "{{ 'rabbitry_stale' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {rabbitry_inner: true}
  tasks:
    # This fails while a run from another checkout works on the host. A mark that is left shows that a run stopped halfway.
    - name: Mark the host as busy
      rabbitry.stack.seal:
        state: absent
        env: "{{ stack_env }}"
        passwords_of: "{{ stack_state_dir }}"
