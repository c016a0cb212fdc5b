# For roles that run the application: a broker, a result backend and the sample application, by our own roles.
- name: Prepare
  hosts: all
  gather_facts: true
  gather_subset: [min]
  vars:
    prepare_topology: "{{ ['default'] | prepared_topology(vhost='app', exchange='tasks', queue_type='quorum') }}"
    prepare_permission: {vhost: app, configure: .*, write: .*, read: .*}
    # An awkward password, so that every URL made of it is one that was quoted well.
    prepare_password: "p@ss/w:rd %41"
    rabbitmq_admin_user: admin
    rabbitmq_vhosts: [{name: app}]
    rabbitmq_users:
      - {name: admin, password: "{{ prepare_password }}", tags: [administrator], permissions: ["{{ prepare_permission }}"]}
      - {name: app, password: "{{ prepare_password }}", tags: [], permissions: ["{{ prepare_permission }}"]}
    rabbitmq_exchanges: "{{ prepare_topology.exchanges }}"
    rabbitmq_queues: "{{ prepare_topology.queues }}"
    rabbitmq_bindings: "{{ prepare_topology.bindings }}"
    rabbitmq_policies: "{{ prepare_topology.policies }}"
    redis_password: "{{ prepare_password }}"
    celery_app_broker_url: "{{ 'app' | rabbitry.stack.amqp_url(prepare_password, '127.0.0.1', 5672, 'app') }}"
    celery_app_result_backend: "{{ prepare_password | prepared_redis_url('127.0.0.1', 6379) }}"
    celery_app_settings: >-
      {{ ['default'] | rabbitry.stack.celery_settings(exchange='tasks', queue_type='quorum', longest_task=60, prefetch=4,
        celery_set='5.7', events=true) }}
  tasks:
    - name: Set up what the role stands on
      ansible.builtin.include_role:
        name: rabbitry.stack.{{ prepare_role }}
      loop: "{{ ['rabbitmq', 'redis', 'celery_app'] + prepare_roles | default([]) }}"
      loop_control:
        loop_var: prepare_role
