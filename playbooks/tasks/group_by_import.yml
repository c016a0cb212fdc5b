# What the import of an application has found on one host concerns all hosts, so their group gets a parent for it.
- name: Select all hosts for a new plan or a second import
  ansible.builtin.group_by:
    key: rabbitry_guarded
    parents: "{{ import_groups }}"
  changed_when: false
  when: import_groups | length > 0
  vars:
    import_groups: >-
      {{ (['rabbitry_refitting'] if 'rabbitry_new_queues' in ansible_facts else [])
      + (['rabbitry_importing'] if 'rabbitry_needs_servers' in ansible_facts else []) }}
