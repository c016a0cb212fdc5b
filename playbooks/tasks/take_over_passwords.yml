# Copies missing passwords from the hosts, where the last `up` has saved them for root. A new clone gets all of them this way.
- name: Read the passwords on the host
  rabbitry.stack.passwords:
    directory: "{{ stack_state_dir }}"
    every: "{{ rabbitry_fetches | default(false) }}"
    file: "{{ wiring_layout.state }}/ledger/seal.passwords.json"
    labels: &labels "{{ stack_apps | select('mapping') | map(attribute='name', default='') | map('string') | list }}"
  register: passwords_there
  no_log: true
  when: not (wiring_contained or rabbitry_new_passwords | default(false))

- name: Save missing passwords in the environment
  rabbitry.stack.passwords:
    directory: "{{ stack_state_dir }}"
    every: "{{ rabbitry_fetches | default(false) }}"
    found: passwords_there
  run_once: true
  when: passwords_there is not skipped

# An application keeps the defaults and the Redis database that it was set up with.
- name: Read how the applications were set up
  rabbitry.stack.installed_applications:
    directory: "{{ stack_state_dir }}"
    labels: *labels
    project: "{{ wiring_project if wiring_contained else '' }}"
  when: group_names | intersect(['workers', 'scheduler', 'dashboard']) | length > 0
