# Records on the host that it is completely set up, so that the next run only verifies it.
- name: Record that the host is set up
  rabbitry.stack.seal:
    env: "{{ stack_env }}"
    # A repair makes fewer checks, so it keeps the recorded version of Rabbitry: the first `up` with a new one is still due.
    digest: "{{ ansible_facts.rabbitry.digest | replace(seal_version, seal_earlier or seal_version) }}"
    passwords_of: "{{ stack_state_dir }}"
  vars:
    seal_version: "{{ ansible_facts.rabbitry.digest.split() | select('match', 'code=') | first }}"
    seal_recorded: "{{ ansible_facts.rabbitry.sealed.digest | default('') if rabbitry_repairs | default(false) else '' }}"
    seal_earlier: "{{ seal_recorded.split() | select('match', 'code=') | join }}"

# The next run needs them: when it changes a password, Redis accepts both until all services have the new one.
- name: Remember the passwords of the services
  rabbitry.stack.document:
    directory: "{{ stack_state_dir }}"
    documents:
      in-use.json: "{{ rabbitry_plan.accounts.in_use }}"
  become: false
  changed_when: false
  run_once: true
  # The services that tags have left out still have their former passwords.
  when: not ansible_check_mode and not (ansible_facts.rabbitry.excluded is defined and rabbitry_plan.redis.former_password)
