# Writes the files for containers, as the roles describe them: configuration, programs and Dockerfiles.
- name: Describe the servers by their roles
  ansible.builtin.include_role:
    name: rabbitry.stack.{{ contents_role }}
    tasks_from: contained
    rolespec_validate: false
  loop: [service, rabbitmq, redis]
  loop_control:
    loop_var: contents_role

- name: Describe the applications
  ansible.builtin.include_tasks: contained_application.yml
  loop: "{{ wiring_apps }}"
  loop_control:
    loop_var: rabbitry_each_app
    label: "{{ rabbitry_each_app.label }}"
  vars:
    wiring_app: "{{ rabbitry_each_app }}"

- name: Write the configuration and programs of the containers
  rabbitry.stack.containment:
    directory: "{{ wiring_containers }}"
    project: "{{ wiring_project }}"
    servers:
      rabbitmq-server:
        files: "{{ rabbitmq_contained.files + contents_broker_secrets }}"
        watch: "{{ rabbitmq_contained.watch }}"
      redis-server:
        files: "{{ redis_contained.files + [{'path': '/run/secrets/redis', 'content': stack_redis_password}] }}"
        watch: "{{ redis_contained.watch }}"
    bind: "{{ stack_bind }}"
    programs: "{{ service_contained.files }}"
    apps: "{{ contents_apps }}"
    variables: "{{ wiring_variables }}"
    dotenv: "{{ wiring_dotenv }}"
    # Mount the applications' code from this machine over that of their images.
    live: "{{ rabbitry_live | default(false) }}"
  vars:
    contents_broker_secrets:
      - {path: /run/secrets/monitor, content: "{{ stack_monitor_password }}"}
      - {path: /run/secrets/cookie, content: "{{ stack_erlang_cookie }}"}
  register: contents_written
