# Declares the stack's objects in a RabbitMQ that somebody else runs, from one of the hosts with workers. Without the rights for
# that it names what is missing there.
- name: Somebody else's broker
  hosts: workers:&rabbitry_stale
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Declare queues and exchanges
      ansible.builtin.include_tasks: ../tasks/declare_managed.yml
      when: rabbitry_plan.broker.is_managed
