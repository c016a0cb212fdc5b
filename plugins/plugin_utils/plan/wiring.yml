# What `./inv render` cannot derive of table.yml. A variable `ROLE_x` needs no line here if the plan has `ROLE.x`, the
# application `x`, or the stack `stack_ROLE_x` or `stack_x`.
# No logic: what has to be derived is a field of the plan, and make.py beside this file lists the plan's parts.

# playbooks/tasks/keep_plan.yml replaces the lookup by its result, once a run.
rabbitry_plan: "{{ lookup('rabbitry.stack.plan') }}"
# The application that a role is working for; playbooks set it to each one in turn.
wiring_app: "{{ rabbitry_plan.apps | first }}"
# The applications that have a release and services.
wiring_released_apps: "{{ rabbitry_plan.apps | rejectattr('label', 'in', rabbitry_plan.servers_only) | list }}"
wiring_app_roles: "{{ rabbitry_plan.by_app[wiring_app.label] }}"
# Needed before the plan, which needs the passwords that a host may have.
wiring_contained: "{{ stack_runs_on == 'compose' }}"
wiring_project: "{{ ('rabbitry-' ~ stack_env) | lower | regex_replace('[^a-z0-9_-]', '-') }}"
wiring_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout(ansible_connection | default('ssh') == 'local') }}"
# What is declared where the broker is managed.
wiring_objects:
  exchanges: "{{ rabbitmq_exchanges }}"
  queues: "{{ rabbitmq_queues }}"
  bindings: "{{ rabbitmq_bindings }}"
  policies: "{{ rabbitmq_policies }}"
# What a backup keeps of this controller.
wiring_controller_files: "{{ ansible_inventory_sources | first | rabbitry.stack.controller_files(groups | list + groups['all'], stack_state_dir) }}"

# The role rabbitmq.
rabbitmq_package_source: "{{ stack_rabbitmq_source }}"
# A stack deletes policies and parameters only with `stack_prune`, and logins at the end of its run.
rabbitmq_remove_unlisted: "{{ stack_prune }}"

# The role redis.
redis_default_login: "{{ stack_default_logins }}"

# The role celery_app.
celery_app_set: "{{ wiring_app.celery_set }}"
celery_app_requirements_file: "{{ wiring_app.requirements }}"

# The role celery_worker.
celery_worker_app: "{{ wiring_app.name }}"

# The role celery_beat.
celery_beat_enabled: "{{ wiring_app.beat }}"
celery_beat_app: "{{ wiring_app.name }}"

# The role flower.
flower_enabled: "{{ wiring_app.flower }}"
flower_app: "{{ wiring_app.name }}"
flower_port: "{{ wiring_app.flower_port }}"
flower_url_prefix: "{{ wiring_app.flower_url_prefix }}"
flower_user_name: "{{ stack_flower_user }}"

# The role backup.
backup_key: "{{ query('ansible.builtin.file', *(rabbitry_plan.backup.key_files | map('expanduser'))) | join }}"
backup_environment: "{{ stack_env }}"
backup_broker_user: "{{ stack_admin_user }}"

# The role shell_path.
shell_path_users: "{{ stack_shell_path_users }}"

# All services have the account of the role celery_app; the application's own `user` is one at the broker.
celery_beat_user: "{{ wiring_app_roles.celery_app.user }}"
celery_beat_group: "{{ wiring_app_roles.celery_app.group }}"
celery_worker_user: "{{ wiring_app_roles.celery_app.user }}"
celery_worker_group: "{{ wiring_app_roles.celery_app.group }}"
flower_user: "{{ wiring_app_roles.celery_app.user }}"
flower_group: "{{ wiring_app_roles.celery_app.group }}"

# What a command or a playbook says about one run.
rabbitmq_former_node: "{{ rabbitry_node | default('') }}"
rabbitmq_aside: "{{ rabbitry_aside | default('') }}"
rabbitmq_drain_timeout: "{{ rabbitry_drain | default(-1) | int }}"
rabbitmq_restored_export: "{{ rabbitry_export | default('') }}"
celery_app_pair: "{{ (rabbitry_pairs | default({}))[inventory_hostname] | default({}) }}"
celery_app_despite_failures: "{{ rabbitry_despite_failures | default(false) }}"
celery_app_run: "{{ rabbitry_run | default('') }}"
wiring_replaced_apps: "{{ rabbitry_plan.apps | selectattr('label', 'equalto', rabbitry_app) | list if rabbitry_app is defined else wiring_released_apps }}"
# After a failure a command takes the other hosts back, and a run by hand has to do that itself.
wiring_goes_back: "{{ not lookup('ansible.builtin.env', 'RABBITRY_BY_COMMAND') and rabbitry_pairs is undefined }}"
celery_app_later: "{{ rabbitry_later | default([]) }}"
