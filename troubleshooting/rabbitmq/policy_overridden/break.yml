# Limits the length of all queues, as a provider's default policy does.
- name: Set another policy
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Give it a higher priority
      ansible.builtin.command:
        argv: [rabbitmqctl, -p, "{{ stack_vhost }}", set_policy, cap, .*, '{"max-length": 100000}', --priority, "1"]
      changed_when: true
