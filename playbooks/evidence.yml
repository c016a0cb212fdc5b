# Collects facts on the services from every host, for the verbs `doctor`, `status` and `watch`. Changes no host.
- name: Check whose stack the hosts have
  ansible.builtin.import_playbook: steps/guard.yml
  vars:
    # A mistake in a variable must not keep a stack from being examined.
    rabbitry_tolerant: true
    # The other hosts answer although one is lost.
    rabbitry_all_or_none: false

- name: Evidence
  hosts: brokers:backends:workers:scheduler:dashboard
  gather_facts: false
  become: true
  vars:
    # By the names of the accounts in stack.json.
    evidence_accounts: "{{ rabbitry_accounts | default(['admin', 'monitor', 'redis', 'flower', 'app']) }}"
    evidence_apps: "{{ rabbitry_plan.apps | rabbitry.stack.app_secrets }}"
  tasks:
    - name: Collect the evidence
      rabbitry.stack.evidence:
        collector: "{{ rabbitry_collector | default('evidence.collect') }}"
        stack: "{{ lookup('ansible.builtin.file', stack_state_dir ~ '/stack.json') | from_json }}"
        secrets: >-
          {{ rabbitry_plan.accounts.passwords | dict2items | selectattr('key', 'in', evidence_accounts) | items2dict
            | combine(evidence_apps if 'app' in evidence_accounts else {}) }}
        host: "{{ inventory_hostname }}"
      register: __evidence_found
    - name: Give the evidence to the verb
      ansible.builtin.set_stats:
        data:
          rabbitry_answers: "{{ {inventory_hostname: __evidence_found.evidence} }}"
