# Hands the decisions of stack.yml to the roles. The only file that names both; expressions only.

# Whether clients use TLS, and whether servers speak nothing else. Without quotes YAML reads `off` as false.
wiring_tls: "{{ (stack_tls or 'off') != 'off' }}"
wiring_tls_only: "{{ stack_tls == 'only' }}"
# Servers go on speaking it in the run that takes it from their clients; the next run ends it.
wiring_tls_served: "{{ wiring_tls or wiring_former_secrets.stack_tls is defined }}"
wiring_amqp_port: "{{ wiring_managed_broker.port or (stack_amqp_tls_port if wiring_tls else stack_amqp_port) }}"
wiring_management_port: "{{ wiring_managed_api.port or (stack_management_tls_port if wiring_tls else stack_management_port) }}"
wiring_redis_port: "{{ wiring_managed_backend.port or (stack_redis_tls_port if wiring_tls else stack_redis_port) }}"
wiring_sentinel_port: "{{ stack_sentinel_tls_port if wiring_tls else stack_sentinel_port }}"
wiring_secrets_dir: "{{ stack_state_dir }}/secrets"
# A client that goes on to the next broker may still ask for the first one's name: each has the names of all.
wiring_names: >-
  {{ [inventory_hostname, ansible_host | default(inventory_hostname), stack_address, stack_bind] + stack_tls_names
    + (wiring_rabbitmq_on | map('extract', hostvars, 'stack_address') | list if inventory_hostname in wiring_rabbitmq_on else []) }}
wiring_api: "{{ 'https' if wiring_tls else 'http' }}://{{ wiring_broker_host }}:{{ wiring_management_port }}"
wiring_api_ca: "{{ wiring_layout.configuration ~ '/certificates/rabbitmq-ca.crt' if wiring_tls else '' }}"
# Hosts with clients only show none.
wiring_certificate: >-
  {{ wiring_secrets_dir | rabbitry.stack.host_certificate(inventory_hostname, wiring_names, stack_tls_source)
    if wiring_groups | intersect(wiring_groups_with_certificates) else {} }}
wiring_groups_with_certificates: "{{ ['brokers', 'backends', 'dashboard'] if wiring_tls_served else ['brokers'] if stack_cluster_tls else [] }}"
wiring_trusted: >-
  {{ (wiring_secrets_dir | rabbitry.stack.trusted_certificates(stack_tls_source) if wiring_tls else '')
    ~ (stack_managed_ca | rabbitry.stack.managed_ca) }}
wiring_trusted_file: >-
  {{ wiring_layout.configuration ~ '/certificates/celery' ~ ('-' ~ wiring_app.name if wiring_app.name else '') ~ '-ca.crt'
    if wiring_trusted else '' }}

# Servers that somebody else runs, and the groups in whose place they are.
wiring_managed_broker: "{{ stack_broker_url | rabbitry.stack.managed_server }}"
wiring_managed_api: "{{ stack_broker_api_url | rabbitry.stack.managed_server }}"
wiring_managed_backend: "{{ stack_backend_url | rabbitry.stack.managed_server }}"
wiring_managed: "{{ ['brokers'] * (stack_broker_url | length > 0) + ['backends'] * (stack_backend_url | length > 0) }}"
# Whether clients use TLS for AMQP, the management API and Redis.
wiring_amqp_tls: "{{ wiring_managed_broker.tls if 'brokers' in wiring_managed else wiring_tls }}"
wiring_api_tls: "{{ wiring_managed_api.tls if 'brokers' in wiring_managed else wiring_tls }}"
wiring_redis_tls: "{{ wiring_managed_backend.tls if 'backends' in wiring_managed else wiring_tls }}"
# Without an account of its own the API is asked as the first application's.
wiring_managed_login: >-
  {{ {'user': wiring_managed_api.user, 'password': wiring_managed_api.password or stack_monitor_password} if wiring_managed_api.user
    else {'user': (wiring_apps | first).user, 'password': (wiring_apps | first).password} }}

# What carries the tasks, and the hosts that run RabbitMQ and Redis: none where somebody else does.
wiring_broker: "{{ stack_broker | rabbitry.stack.broker_kind(wiring_managed) }}"
wiring_rabbitmq_on: "{{ groups['brokers'] | default([]) if wiring_broker.kind == 'rabbitmq' and not wiring_broker.managed else [] }}"
wiring_redis_on: "{{ groups['backends'] | default([]) if 'backends' not in wiring_managed else [] }}"
wiring_groups: "{{ group_names if wiring_rabbitmq_on else group_names | difference(['brokers']) }}"

# How the parts find each other.
# An inventory may have other hosts too, which are in none of the stack's groups.
wiring_hosts: "{{ groups | rabbitry.stack.stack_hosts }}"
wiring_alone: "{{ wiring_hosts | length == 1 }}"
# A server of somebody else's is reached from the first host with workers.
wiring_broker_on: "{{ wiring_rabbitmq_on | first | default(groups['workers'] | first if wiring_broker.managed else wiring_backend_on) }}"
wiring_backend_on: "{{ wiring_redis_on | first | default(groups['workers'] | first) }}"
wiring_flower_on: "{{ groups['dashboard'] | default([]) | first | default(wiring_broker_on) }}"
# A company's certificate is for the name that other hosts use, so this one uses it as well.
wiring_named: "{{ not wiring_alone or stack_tls_source | length > 0 }}"
wiring_reach: "{{ stack_bind if wiring_contained else stack_address if stack_tls_source else '' }}"
wiring_broker_host: >-
  {{ wiring_managed_broker.hosts | first | default(hostvars[wiring_broker_on].stack_address if wiring_named else stack_bind) }}
wiring_backend_host: >-
  {{ wiring_managed_backend.hosts | first | default(hostvars[wiring_backend_on].stack_address if wiring_named else stack_bind) }}
# Nowhere without RabbitMQ, and where somebody else's is used without its management API.
wiring_management_host: "{{ wiring_broker_host if wiring_rabbitmq_on else wiring_managed_api.hosts | first | default('') }}"
# Where several hosts run Redis, they replicate, and a Sentinel on each says which one is master.
wiring_replicated: "{{ wiring_redis_on | length > 1 }}"
wiring_nodes: "{{ wiring_redis_on | map('extract', hostvars, 'stack_address') | list if wiring_replicated else [] }}"
wiring_flower_host: "{{ hostvars[wiring_flower_on].stack_address if wiring_named else stack_bind }}"
# In containers the parts find each other by the names of their services, and listen on what is theirs alone.
wiring_contained: "{{ stack_runs_on == 'compose' }}"
wiring_bind: "{{ '0.0.0.0' if wiring_contained else stack_bind }}"
wiring_contained_brokers: "{{ ['rabbitmq-server', 'rabbitmq-server-2', 'rabbitmq-server-3'][: stack_broker_nodes | int] }}"
wiring_backend_name: "{{ 'redis-server' if wiring_contained else wiring_backend_host }}"
# Several brokers are one cluster, and a client tries them in its own order. From this machine the first one's container
# speaks for all.
wiring_brokers_on: "{{ wiring_rabbitmq_on[:1] * (stack_broker_nodes | int) if wiring_contained else wiring_rabbitmq_on }}"
wiring_clustered: "{{ wiring_brokers_on | length > 1 }}"
wiring_cluster_addresses: >-
  {{ [wiring_broker_host] * (wiring_brokers_on | length) if wiring_contained
    else wiring_rabbitmq_on | map('extract', hostvars, 'stack_address') | list }}
wiring_brokers: "{{ wiring_cluster_addresses if wiring_clustered else [wiring_broker_host] * (wiring_brokers_on | length) }}"
wiring_broker_hosts: >-
  {{ wiring_contained_brokers if wiring_contained
    else (wiring_managed_broker.hosts or wiring_brokers) | rabbitry.stack.own_first(stack_address, inventory_hostname) }}
wiring_broker_nodes: >-
  {{ wiring_contained_brokers | map('regex_replace', '^', 'rabbit@') | list if wiring_contained
    else wiring_brokers | map('rabbitry.stack.node_name', wiring_clustered) | list }}
# What is not waited for: of several one may be gone when the host starts, and clients find another.
wiring_wait_for: "{{ ([wiring_broker_address] if wiring_broker_hosts | length == 1 else []) + ([] if wiring_replicated else [wiring_backend_address]) }}"
wiring_broker_address: "{{ wiring_contained_brokers[0] if wiring_contained else wiring_broker_host }}:{{ wiring_amqp_port }}"
wiring_backend_address: "{{ wiring_backend_name }}:{{ wiring_redis_port }}"
wiring_topology: "{{ wiring_apps | rabbitry.stack.apps_topology }}"
wiring_local: "{{ ansible_connection | default('ssh') == 'local' }}"
wiring_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout(wiring_local) }}"
wiring_home: "{{ stack_home or wiring_layout.home }}"
# On this machine the controller's uv and certificates serve the application's environment too.
wiring_uv: "{{ wiring_own_uv if wiring_local and wiring_own_uv is file else '' }}"
wiring_own_uv: "{{ ansible_playbook_python | dirname }}/uv"
wiring_index: "{{ wiring_app.index or (wiring_own_index if wiring_local else '') }}"
wiring_own_index: "{{ query('ansible.builtin.env', 'UV_DEFAULT_INDEX', 'PIP_INDEX_URL') | select | first | default('') }}"
wiring_ca_file: "{{ lookup('ansible.builtin.env', 'SSL_CERT_FILE') if wiring_local else '' }}"
# What the services were given by the last run, so that a new password can be let in before the old one goes.
wiring_in_use: "{{ stack_state_dir }}/in-use.json"
wiring_former_secrets: "{{ lookup('ansible.builtin.file', wiring_in_use) | from_json if wiring_in_use is file else {} }}"
wiring_extra_queues: "{{ stack_extra_queues | rabbitry.stack.broker_in_vhost(wiring_vhost) }}"
wiring_generated: "{{ query('ansible.builtin.password', *(stack_users | rabbitry.stack.broker_password_terms(stack_state_dir ~ '/secrets'))) }}"
wiring_users: "{{ stack_users | rabbitry.stack.broker_users(wiring_generated, wiring_vhost) }}"

# A broker in a container sees the machine's memory and not what it may use of it.
wiring_relative: "{{ (stack_memory_high_watermark | string) is match('[0-9.]+$') }}"
wiring_watermark: >-
  {{ ((stack_container_memory | string | ansible.builtin.human_to_bytes) * (stack_memory_high_watermark | float)) | int
    // 1048576 }}MiB

# The applications. The playbooks give the roles each of them in its turn as wiring_app.
wiring_apps: "{{ wiring_apps_now }}"
# Resolved anew, after a run has found out which queues an application uses.
wiring_apps_now: "{{ stack_apps | rabbitry.stack.apps(wiring_one, wiring_app_passwords, wiring_home, wiring_app_secret_keys, wiring_application_facts) }}"
wiring_application_facts: "{{ lookup('ansible.builtin.file', wiring_application_facts_in) | from_json if wiring_application_facts_in is file else {} }}"
wiring_application_facts_in: "{{ stack_state_dir }}/applications.json"
wiring_app: "{{ wiring_apps | first }}"
wiring_app_passwords: "{{ query('ansible.builtin.password', *(stack_apps | rabbitry.stack.app_password_terms(stack_state_dir ~ '/secrets'))) }}"
wiring_app_secret_keys: "{{ query('ansible.builtin.password', *(stack_apps | rabbitry.stack.app_secret_key_terms(stack_state_dir ~ '/secrets'))) }}"
wiring_app_hosts: "{{ (groups['workers'] + groups['scheduler'] | default([]) + groups['dashboard'] | default([])) | unique }}"
wiring_one:
  source: "{{ stack_app_source }}"
  module: "{{ stack_app_module }}"
  install: "{{ stack_app_install }}"
  requirements: "{{ stack_app_requirements }}"
  venv: "{{ stack_app_venv }}"
  python: "{{ stack_app_python }}"
  index: "{{ stack_app_index }}"
  environment: "{{ stack_app_environment }}"
  packages: "{{ stack_app_packages }}"
  directories: "{{ stack_app_directories }}"
  exclude: "{{ stack_app_exclude }}"
  keep_releases: "{{ stack_app_keep_releases | int }}"
  deploy_deadline: "{{ stack_app_deploy_deadline | int }}"
  django_settings: "{{ stack_app_django_settings }}"
  secret_key: "{{ stack_app_secret_key }}"
  release_commands: "{{ stack_app_release_commands }}"
  results: "{{ stack_app_results }}"
  vhost: "{{ stack_vhost }}"
  user: "{{ stack_user }}"
  password: "{{ stack_app_password }}"
  queues: "{{ stack_queues }}"
  workers: "{{ stack_workers }}"
  programs: "{{ stack_programs }}"
  celery_set: "{{ stack_celery_set }}"
  queue_type: "{{ stack_queue_type }}"
  exchange: "{{ stack_exchange }}"
  prefetch: "{{ stack_prefetch | int }}"
  task_records: "{{ stack_task_records }}"
  longest_task: "{{ stack_longest_task | int }}"
  longest_countdown: "{{ stack_longest_countdown | int }}"
  beat: "{{ stack_beat_enabled | bool }}"
  flower: "{{ stack_flower_enabled | bool }}"
  flower_port: "{{ stack_flower_port | int }}"
  flower_url_prefix: "{{ stack_flower_url_prefix }}"
  db: "{{ wiring_managed_backend.db }}"
# Those of this host, by application.
wiring_programs: "{{ wiring_apps | rabbitry.stack.app_programs(inventory_hostname, groups) }}"
wiring_workers: "{{ dict(wiring_apps | map(attribute='label') | zip(wiring_apps | map(attribute='workers'))) }}"
# Where broker entries lie that name no virtual host.
wiring_vhost: "{{ (wiring_apps | first).vhost }}"
wiring_vhosts: "{{ (wiring_apps | map(attribute='vhost') | list) + (stack_vhosts | map(attribute='name') | list) }}"

# The role rabbitmq: the applications' vhosts and others, and accounts that may do no more than they need.
rabbitmq_package_source: "{{ stack_rabbitmq_source }}"
rabbitmq_vendor_url: "{{ stack_rabbitmq_vendor_url }}"
rabbitmq_vendor_version: "{{ stack_rabbitmq_vendor_version }}"
rabbitmq_vendor_erlang_version: "{{ stack_rabbitmq_vendor_erlang_version }}"
rabbitmq_vendor_key: "{{ stack_rabbitmq_vendor_key }}"
rabbitmq_bind: "{{ wiring_bind }}"
rabbitmq_reach: "{{ wiring_reach }}"
rabbitmq_ctl: "{{ wiring_containers ~ '/bin/rabbitmqctl' if wiring_contained else '' }}"
rabbitmq_ledger_dir: "{{ wiring_ledgers }}"
rabbitmq_port: "{{ stack_amqp_tls_port if wiring_tls_only else stack_amqp_port }}"
rabbitmq_management_port: "{{ stack_management_tls_port if wiring_tls_only else stack_management_port }}"
rabbitmq_tls: "{{ wiring_tls_only }}"
rabbitmq_cluster_tls: "{{ stack_cluster_tls }}"
rabbitmq_tls_port: "{{ stack_amqp_tls_port if wiring_tls_served else 0 }}"
rabbitmq_management_tls_port: "{{ stack_management_tls_port if wiring_tls_served else 0 }}"
rabbitmq_certificate: "{{ wiring_certificate }}"
rabbitmq_node_name: "{{ wiring_broker_nodes[0] if wiring_contained else stack_address | rabbitry.stack.node_name(wiring_clustered) }}"
rabbitmq_distribution_bind: "{{ wiring_bind if wiring_contained or wiring_clustered else '127.0.0.1' }}"
rabbitmq_cluster_nodes: "{{ wiring_broker_nodes if wiring_clustered else [] }}"
rabbitmq_cookie: "{{ stack_erlang_cookie }}"
# The node that `./inv nodes` takes out.
rabbitmq_former_node: "{{ rabbitry_node | default('') }}"
rabbitmq_quorum_group_size: "{{ stack_quorum_group_size }}"
rabbitmq_open_files: "{{ stack_open_files }}"
rabbitmq_consumer_timeout: "{{ wiring_apps | rabbitry.stack.apps_consumer_timeout }}"
rabbitmq_tcp_keepalive: "{{ wiring_apps | rabbitry.stack.apps_tcp_keepalive }}"
rabbitmq_memory_high_watermark: "{{ wiring_watermark if wiring_contained and wiring_relative else stack_memory_high_watermark }}"
rabbitmq_disk_free_limit: "{{ stack_disk_free_limit }}"
rabbitmq_admin_user: "{{ stack_admin_user }}"
rabbitmq_plugins: "{{ (stack_parameters | rabbitry.stack.broker_plugins) + (['rabbitmq_prometheus'] if stack_metrics | bool else []) }}"
rabbitmq_vhosts: "{{ (wiring_apps | rabbitry.stack.app_vhosts) + stack_vhosts }}"
rabbitmq_users: "{{ wiring_accounts + (wiring_apps | rabbitry.stack.app_users) + wiring_users }}"
wiring_accounts:
  - name: "{{ stack_admin_user }}"
    password: "{{ stack_admin_password }}"
    tags: [administrator]
    permissions: "{{ wiring_vhosts | rabbitry.stack.broker_on_all }}"
  - name: "{{ stack_monitor_user }}"
    password: "{{ stack_monitor_password }}"
    tags: [monitoring]
    permissions: "{{ wiring_vhosts | rabbitry.stack.broker_on_all(configure='^$', write='^$') }}"
rabbitmq_exchanges: "{{ wiring_topology.exchanges + (stack_exchanges | rabbitry.stack.broker_in_vhost(wiring_vhost)) }}"
rabbitmq_queues: "{{ wiring_topology.queues + (wiring_extra_queues | rabbitry.stack.broker_typed_queues((wiring_apps | first).queue_type)) }}"
rabbitmq_bindings: "{{ wiring_topology.bindings + (stack_bindings | rabbitry.stack.broker_in_vhost(wiring_vhost)) }}"
rabbitmq_policies: "{{ wiring_topology.policies + (stack_policies | rabbitry.stack.broker_in_vhost(wiring_vhost)) }}"
# What is declared where somebody else runs the broker.
wiring_objects:
  exchanges: "{{ rabbitmq_exchanges }}"
  queues: "{{ rabbitmq_queues }}"
  bindings: "{{ rabbitmq_bindings }}"
  policies: "{{ rabbitmq_policies }}"
rabbitmq_operator_policies: "{{ stack_operator_policies | rabbitry.stack.broker_in_vhost(wiring_vhost) }}"
rabbitmq_parameters: "{{ stack_parameters | rabbitry.stack.broker_in_vhost(wiring_vhost) }}"
rabbitmq_prune: "{{ stack_prune }}"
# What `./inv rebuild` says about one run, and what preflight saw.
rabbitmq_aside: "{{ rabbitry_aside | default('') }}"
rabbitmq_drain_timeout: "{{ rabbitry_drain | default(-1) | int }}"
rabbitmq_restored_export: "{{ rabbitry_export | default('') }}"
rabbitmq_newer_packages: "{{ wiring_newer | selectattr('role', 'eq', 'rabbitmq') | map(attribute='pin') | list }}"
wiring_newer: "{{ (ansible_facts.rabbitry | default({})).newer | default([]) }}"

# The role redis.
redis_package: "{{ stack_redis_package }}"
redis_bind: "{{ wiring_bind }}"
redis_reach: "{{ wiring_reach }}"
redis_ledger_dir: "{{ wiring_ledgers }}"
redis_restart: "{{ [wiring_containers ~ '/bin/restart', 'redis-server'] if wiring_contained else [] }}"
redis_port: "{{ stack_redis_tls_port if wiring_tls_only else stack_redis_port }}"
redis_tls: "{{ wiring_tls_only }}"
redis_tls_port: "{{ stack_redis_tls_port if wiring_tls_served else 0 }}"
redis_certificate: "{{ wiring_certificate if wiring_tls_served else {} }}"
redis_password: "{{ stack_redis_password }}"
redis_former_password: "{{ wiring_former_secrets.redis | default('') }}"
redis_open_files: "{{ stack_open_files }}"
redis_nodes: "{{ wiring_nodes }}"
redis_address: "{{ stack_address if wiring_replicated else '' }}"
redis_sentinel_port: "{{ stack_sentinel_tls_port if wiring_tls_only else stack_sentinel_port }}"
redis_sentinel_tls_port: "{{ stack_sentinel_tls_port if wiring_tls_served else 0 }}"
redis_newer_packages: "{{ wiring_newer | selectattr('role', 'eq', 'redis') | map(attribute='pin') | list }}"

# The role celery_app.
celery_app_name: "{{ wiring_app.name }}"
celery_app_home: "{{ wiring_app.home }}"
celery_app_module: "{{ wiring_app.module }}"
celery_app_source: "{{ wiring_app.source }}"
celery_app_set: "{{ wiring_app.celery_set }}"
celery_app_install: "{{ wiring_app.install }}"
celery_app_requirements_file: "{{ wiring_app.requirements }}"
celery_app_venv: "{{ wiring_app.venv }}"
celery_app_python: "{{ wiring_app.python }}"
celery_app_index: "{{ wiring_index }}"
celery_app_cache: "{{ stack_state_dir }}/source"
celery_app_uv: "{{ wiring_uv }}"
celery_app_broker_url: >-
  {{ wiring_app.user | rabbitry.stack.amqp_urls(wiring_app.password, wiring_broker_hosts, wiring_amqp_port, wiring_app.vhost, wiring_amqp_tls)
    if wiring_broker.kind == 'rabbitmq' else wiring_redis_password | rabbitry.stack.redis_url(wiring_backend_name, wiring_redis_port,
    wiring_app.broker_db, wiring_managed_backend.user, wiring_trusted_file, wiring_redis_tls) }}
celery_app_result_backend: >-
  {{ stack_redis_password | rabbitry.stack.sentinel_url(wiring_nodes, wiring_sentinel_port, wiring_app.db) if wiring_replicated
    else wiring_redis_password | rabbitry.stack.redis_url(wiring_backend_name, wiring_redis_port, wiring_app.db,
    wiring_managed_backend.user, wiring_trusted_file, wiring_redis_tls) }}
# A Redis of somebody else's may ask for none.
wiring_redis_password: "{{ '' if 'backends' in wiring_managed and not wiring_managed_backend.login else stack_redis_password }}"
celery_app_trusted_ca: "{{ wiring_trusted }}"
celery_app_trusted_ca_file: "{{ wiring_trusted_file }}"
celery_app_settings: >-
  {{ (['default'] if wiring_app.own_queues else wiring_app.queues)
    | rabbitry.stack.celery_settings(exchange=wiring_app.exchange, queue_type=wiring_app.queue_type,
    longest_task=wiring_app.longest_task | int, prefetch=wiring_app.prefetch | int, celery_set=wiring_app.celery_set,
    events=wiring_app.flower | bool and flower_task_events, brokers=wiring_broker_hosts | length, ca_file=wiring_trusted_file,
    broker_tls=wiring_amqp_tls, backend_tls=wiring_redis_tls,
    master=wiring_replicated | ternary(redis_master_name | default('stack'), ''), master_port=wiring_redis_port | int,
    broker=wiring_broker.kind, longest_countdown=wiring_app.longest_countdown | int) }}
celery_app_task_log: "{{ 'log' in wiring_app.task_records }}"
celery_app_own_queues: "{{ wiring_app.own_queues }}"
# `up` lets workers consume what the application uses; a deployment leaves them what they have.
celery_app_consumed: "{{ [] if wiring_app.own_queues and not rabbitry_app | default('') else wiring_app.queues }}"
celery_app_pools: "{{ wiring_app.workers | map(attribute='pool', default='prefork') | unique }}"
celery_app_programs: "{{ wiring_programs[wiring_app.label] | map(attribute='command') | list }}"
celery_app_facts:
  directory: "{{ stack_state_dir }}"
  label: "{{ wiring_app.label }}"
  queues: "{{ wiring_app.queues }}"
  queue_type: "{{ wiring_app.queue_type }}"
# Each of several applications has addresses of its own, which its entry can only name.
celery_app_environment: >-
  {{ wiring_app.environment | rabbitry.stack.environment_texts
    | combine(wiring_app.programs | rabbitry.stack.program_variables)
    | rabbitry.stack.app_environment(celery_app_broker_url, celery_app_result_backend) }}
celery_app_packages: "{{ wiring_app.packages }}"
celery_app_directories: "{{ wiring_app.directories }}"
celery_app_exclude: "{{ wiring_app.exclude }}"
celery_app_django_settings: "{{ wiring_app.django_settings }}"
celery_app_secret_key: "{{ wiring_app.secret_key }}"
celery_app_results: "{{ wiring_app.results }}"
celery_app_release_commands: "{{ wiring_app.release_commands }}"
celery_app_release_first: "{{ inventory_hostname == wiring_app_hosts | first }}"
celery_app_release_shared: "{{ wiring_app_hosts | length > 1 }}"
celery_app_ca_file: "{{ wiring_ca_file }}"
celery_app_keep_releases: "{{ wiring_app.keep_releases }}"
celery_app_deploy_deadline: "{{ wiring_app.deploy_deadline }}"
# What `./inv rollback` and `./inv deploy` say about one run: the pair by host, and the run's name.
celery_app_pair: "{{ (rabbitry_pairs | default({}))[inventory_hostname] | default({}) }}"
celery_app_run: "{{ rabbitry_run | default('') }}"
# Whose turn comes after this host's, as playbooks/steps/replace_host_by_host.yml says.
celery_app_later: "{{ rabbitry_later | default([]) }}"

# The roles of what runs the application.
celery_worker_app: "{{ wiring_app.name }}"
celery_worker_home: "{{ wiring_app.home }}"
celery_worker_module: "{{ wiring_app.module }}"
celery_worker_workers: "{{ wiring_app.workers }}"
celery_worker_programs: "{{ wiring_programs[wiring_app.label] }}"
celery_worker_bind: "{{ stack_bind }}"
celery_worker_longest_task: "{{ wiring_app.longest_task }}"
celery_worker_wait_for: "{{ wiring_wait_for }}"
celery_worker_exact_keys: "{{ wiring_app.exact_keys }}"
celery_beat_enabled: "{{ wiring_app.beat }}"
celery_beat_app: "{{ wiring_app.name }}"
celery_beat_home: "{{ wiring_app.home }}"
celery_beat_module: "{{ wiring_app.module }}"
celery_beat_failover: "{{ groups['scheduler'] | default([]) | length > 1 }}"
celery_beat_wait_for: "{{ wiring_wait_for }}"
celery_beat_control_dir: "{{ wiring_containers ~ '/bin' if wiring_contained else '' }}"
flower_enabled: "{{ wiring_app.flower }}"
flower_app: "{{ wiring_app.name }}"
flower_home: "{{ wiring_app.home }}"
flower_module: "{{ wiring_app.module }}"
flower_bind: "{{ wiring_bind }}"
flower_port: "{{ wiring_app.flower_port }}"
flower_reach: "{{ wiring_reach if wiring_tls_only else '' }}"
flower_url_prefix: "{{ wiring_app.flower_url_prefix }}"
flower_task_events: "{{ 'flower' in wiring_app.task_records }}"
flower_user_name: "{{ stack_flower_user }}"
flower_password: "{{ stack_flower_password }}"
flower_certificate: "{{ wiring_certificate if wiring_tls_only else {} }}"
flower_ca_file: "{{ wiring_trusted_file }}"
flower_broker_api: >-
  {{ ('https' if wiring_api_tls else 'http') ~ '://' ~ (wiring_broker_hosts[0] if wiring_rabbitmq_on else wiring_management_host)
    ~ ':' ~ wiring_management_port ~ '/api/' if wiring_management_host else '' }}
flower_broker_api_user: "{{ wiring_server_users.monitor }}"
flower_broker_api_password: "{{ wiring_server_secrets.monitor }}"
flower_wait_for: "{{ wiring_wait_for }}"

# The role watch.
watch_stack_file: "{{ stack_state_dir }}/stack.json"
# A host without a broker gets the passwords of accounts that read only, and of the results that it has anyway. Somebody else's
# broker may tell nobody but its applications.
watch_secrets: >-
  {{ wiring_own_secrets if 'brokers' in wiring_groups or wiring_managed
    else {'monitor': wiring_server_secrets.monitor, 'redis': wiring_redis_password} }}
watch_notify: "{{ stack_watch_notify }}"
watch_ping: "{{ stack_watch_ping }}"
watch_restart: "{{ stack_watch_restart }}"
watch_port: "{{ stack_watch_port }}"
watch_program: "{{ './inv' if (wiring_root ~ '/inv') is file else 'rabbitry' }}"
watch_option: "{{ '' if stack_env == 'local' else ' --env ' ~ stack_env }}"
watch_python: "{{ wiring_python }}"
watch_bind: "{{ '127.0.0.1' if wiring_watch_address == '127.0.0.1' else stack_bind }}"
# Prometheus on another host must reach it.
wiring_watch_address: "{{ stack_address if groups['monitoring'] | default([]) | difference([inventory_hostname]) else '127.0.0.1' }}"
# On this machine Ansible's Python is that of an environment, which may go; what is behind it stays.
wiring_python: >-
  {{ (ansible_playbook_python | ansible.builtin.realpath if wiring_local
    else ((ansible_facts.rabbitry | default({})).python | default({})).executable | default('/usr/bin/python3'))
    | rabbitry.stack.stable_path }}

# The role monitoring.
wiring_monitors: "{{ 'monitoring' in group_names and stack_metrics | bool }}"
monitoring_files: "{{ stack_state_dir }}/prometheus"
monitoring_trusted_ca: "{{ wiring_trusted }}"

# The role backup.
# One host saves the servers, and each host of the applications saves its own data directories.
wiring_backup_on: "{{ wiring_rabbitmq_on | first | default(wiring_backend_on) }}"
wiring_backs_up: "{{ stack_backup | length > 0 and inventory_hostname in [wiring_backup_on] + wiring_app_hosts and not wiring_contained }}"
wiring_controller_files: "{{ ansible_inventory_sources | first | rabbitry.stack.controller_files(groups | list + groups['all'], stack_state_dir) }}"
backup_enabled: "{{ wiring_backs_up }}"
backup_at: "{{ stack_backup.at | default('03:15') }}"
backup_directory: "{{ stack_backup.directory | default(wiring_layout.prefix ~ '/var/backups/rabbitry') }}"
backup_days: "{{ stack_backup.days | default(7) }}"
backup_weeks: "{{ stack_backup.weeks | default(4) }}"
backup_months: "{{ stack_backup.months | default(6) }}"
backup_key: "{{ lookup('ansible.builtin.file', stack_backup.key | expanduser) if stack_backup.key | default('') else '' }}"
backup_command: "{{ stack_backup.command | default('') }}"
backup_applications: >-
  {{ dict(wiring_apps | map(attribute='label') | zip(wiring_apps | map(attribute='home'))) if backup_enabled else {} }}
backup_only_data: "{{ backup_enabled and inventory_hostname != wiring_backup_on }}"
backup_app_hosts: "{{ wiring_app_hosts | sort if backup_enabled else [] }}"
backup_environment: "{{ stack_env }}"
backup_inventory: "{{ inventory_file | default('') | relpath(wiring_root) }}"
backup_broker_host: "{{ wiring_broker_host if wiring_rabbitmq_on else '' }}"
backup_broker_port: "{{ wiring_management_port }}"
backup_broker_user: "{{ stack_admin_user }}"
backup_broker_password: "{{ '' if backup_only_data else stack_admin_password }}"
backup_redis_hosts: "{{ wiring_nodes or [wiring_backend_host] }}"
backup_redis_port: "{{ wiring_redis_port }}"
backup_redis_password: "{{ stack_redis_password }}"
backup_redis_without: "{{ [] if wiring_broker.kind == 'rabbitmq' else wiring_apps | map(attribute='broker_db') | list }}"
backup_tls: "{{ wiring_tls }}"
backup_wait_for: "{{ [wiring_broker_host ~ ':' ~ wiring_management_port] if wiring_rabbitmq_on and not backup_only_data else [] }}"
backup_python: "{{ wiring_python }}"

# The role shell_path.
shell_path_users: "{{ stack_shell_path_users }}"

# What compose is given, on the machine that runs Docker; plain `docker compose` finds the default environment's.
wiring_containers: "{{ stack_state_dir | ansible.builtin.realpath }}/compose"
wiring_ledgers: "{{ wiring_containers ~ '/ledger' if wiring_contained else '' }}"
wiring_root: "{{ playbook_dir | regex_replace('/playbooks(/steps)?$', '') }}"
wiring_compose_file: "{{ (wiring_root ~ '/compose/compose.yaml') | ansible.builtin.realpath }}"
wiring_dotenv: "{{ (wiring_compose_file | dirname ~ '/.env') if stack_env == 'local' and (wiring_root ~ '/inv') is file else '' }}"
wiring_project: "{{ ('rabbitry-' ~ stack_env) | lower | regex_replace('[^a-z0-9_-]', '-') }}"
wiring_variables:
  # Compose's own: what of compose.yaml belongs to it.
  COMPOSE_PROFILES: "{{ 'cluster' if wiring_clustered else '' }}"
  RABBITRY_BIND: "{{ stack_bind }}"
  RABBITRY_AMQP_PORT: "{{ stack_amqp_port }}"
  RABBITRY_MANAGEMENT_PORT: "{{ stack_management_port }}"
  RABBITRY_REDIS_PORT: "{{ stack_redis_port }}"
  RABBITRY_MONITOR_USER: "{{ stack_monitor_user }}"
  # An engine gives no container more than it has itself.
  RABBITRY_OPEN_FILES: "{{ [stack_open_files, ansible_facts.rabbitry.engine.files or stack_open_files] | map('int') | min }}"
  RABBITRY_MEMORY: "{{ stack_container_memory }}"

# The documents that the verbs read.
wiring_host:
  name: "{{ inventory_hostname }}"
  address: "{{ ansible_host | default(inventory_hostname) }}"
  node: "{{ stack_address }}"
  connection: "{{ ansible_connection | default('ssh') }}"
  supervisor: "{{ ansible_facts.rabbitry.supervisor }}"
  logs: "{{ wiring_layout.logs }}"
  nodes: "{{ wiring_contained_brokers[1:] if wiring_contained else [] }}"
  groups: "{{ wiring_groups | intersect(['brokers', 'backends', 'workers', 'scheduler', 'dashboard', 'monitoring']) | sort }}"
  workers: "{{ wiring_workers }}"
  programs: "{{ wiring_programs }}"
  backup: "{{ wiring_backs_up }}"
  monitors: "{{ wiring_monitors }}"
  watch_address: "{{ wiring_watch_address }}"
wiring_description: >-
  {{ wiring_decisions | rabbitry.stack.stack_description(wiring_apps, wiring_hosts | map('extract', hostvars, 'wiring_host') | list) }}
wiring_decisions:
  broker: "{{ wiring_broker }}"
  env: "{{ stack_env }}"
  runs_on: "{{ stack_runs_on }}"
  managed: "{{ wiring_managed }}"
  broker_host: "{{ wiring_broker_host }}"
  management_host: "{{ wiring_management_host }}"
  backend_host: "{{ wiring_backend_host }}"
  flower_host: "{{ wiring_flower_host }}"
  brokers: "{{ wiring_brokers }}"
  broker_nodes: "{{ wiring_broker_nodes }}"
  brokers_on: "{{ wiring_brokers_on }}"
  broker_on: "{{ wiring_broker_on }}"
  backend_on: "{{ wiring_backend_on }}"
  flower_on: "{{ wiring_flower_on }}"
  tls: "{{ stack_tls or 'off' }}"
  encrypted: "{{ {'amqp': wiring_amqp_tls, 'management': wiring_api_tls, 'redis': wiring_redis_tls, 'sentinel': wiring_tls} }}"
  trusted: "{{ wiring_trusted }}"
  plain_ports: ["{{ stack_amqp_port | int }}", "{{ stack_management_port | int }}", "{{ stack_redis_port | int }}"]
  amqp_port: "{{ wiring_amqp_port | int }}"
  management_port: "{{ wiring_management_port | int }}"
  redis_port: "{{ wiring_redis_port | int }}"
  sentinel_port: "{{ wiring_sentinel_port | int }}"
  master: "{{ redis_master_name | default('stack') }}"
  watch: "{{ stack_watch | bool }}"
  watch_port: "{{ stack_watch_port | int }}"
  metrics: "{{ stack_metrics | bool }}"
  users: "{{ wiring_server_users }}"
wiring_server_users:
  admin: "{{ wiring_managed_login.user if 'brokers' in wiring_managed else stack_admin_user }}"
  monitor: "{{ wiring_managed_login.user if 'brokers' in wiring_managed else stack_monitor_user }}"
  redis: "{{ wiring_managed_backend.user or ('default' if wiring_redis_password else '') }}"
  flower: "{{ stack_flower_user }}"
wiring_secrets: "{{ wiring_own_secrets | combine(wiring_apps | rabbitry.stack.app_secret_keys, wiring_users | rabbitry.stack.broker_secrets) }}"
# Those that services log in with.
wiring_own_secrets: "{{ wiring_server_secrets | combine(wiring_apps | rabbitry.stack.app_secrets) }}"
# What the next run has to know of this one.
wiring_used: "{{ wiring_own_secrets | combine({'stack_tls': stack_tls} if wiring_tls else {}) }}"
wiring_server_secrets:
  admin: "{{ wiring_managed_login.password if 'brokers' in wiring_managed else stack_admin_password }}"
  monitor: "{{ wiring_managed_login.password if 'brokers' in wiring_managed else stack_monitor_password }}"
  redis: "{{ wiring_redis_password }}"
  flower: "{{ stack_flower_password }}"
