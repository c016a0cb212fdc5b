# Makes the host's plan and keeps it for the rest of the run; without this each template would make the plan again.
# It follows each task that finds out something that the plan depends on: the host's facts, an application's queues.
- name: Store the plan for this run
  ansible.builtin.set_fact:
    rabbitry_plan: "{{ lookup('rabbitry.stack.plan', tolerant=rabbitry_tolerant | default(false)) }}"
    # Each task evaluates these for `ansible_become`, also one that is skipped.
    wiring_contained: "{{ wiring_contained }}"
    wiring_layout: "{{ ansible_facts.rabbitry.layout | default(omit) }}"
  no_log: true
  changed_when: false
