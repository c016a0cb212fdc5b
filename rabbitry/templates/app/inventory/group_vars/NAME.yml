# Variables of the environment NAME; all/stack.yml has all variables with their defaults.
# A line that begins with `# stack_` shows the default: remove `# ` and write your own value.

# Where your application is: a directory, `git+https://…@ref`, a wheel, `shop==1.4.2`, or `existing:/srv/shop` on the hosts.
# stack_app_source: ""

# The module with the Celery application; add `:name` if the variable there is not called `app`.
# stack_app_module: sample

# `auto` builds a wheel of what can only be imported when it is installed, and copies the rest; or `copy`, or `wheel`.
# stack_app_install: auto

# Its requirements file, as an absolute path. Empty: its own uv.lock, poetry.lock, requirements.txt or pyproject.toml.
# stack_app_requirements: ""

# Its dependency groups and extras that are installed too, such as `[server]`.
# stack_app_groups: []
# stack_app_extras: []

# The interpreter on the hosts, such as "3.12" or its path. Empty: what the project asks for, or else the system's.
# stack_app_python: ""

# For a Django project the module of its settings, such as shop.settings. `up` generates SECRET_KEY and runs migrations.
# stack_app_django_settings: ""

# Your database, such as postgresql://shop:PASSWORD@db1/shop. docs/database.md says how to keep the password out of this file.
# stack_app_database_url: ""

# Environment variables of the application, such as `{REDIS_URL: "{{ stack_app_redis_url }}"}`.
# stack_app_environment: {}

# Packages of the hosts' system that the application needs, such as `[libmagic1]`.
# stack_app_packages: []

# Commands that build each new release on each host. Django's `collectstatic` runs after them by itself.
# stack_app_build_commands: []

# Commands that run once in each new release before it is used. Without this line a Django project is migrated.
# stack_app_release_commands: "{{ ['python -m django migrate --noinput'] if stack_app_django_settings else [] }}"

# Folders beside its code that it writes to, such as `[upload]`. `up` finds Django's MEDIA_ROOT itself.
# stack_app_writable: []

# Directories elsewhere that it writes to, made for its account, such as `[/srv/shop/media]`.
# stack_app_directories: []

# Its web server and other programs, such as `[{name: web, command: gunicorn shop.wsgi, port: 8000}]`.
# stack_programs: []

# Where results go: `redis` is the stack's, `settings` the application's backend, `auto` that unless it is Redis or none.
# stack_app_results: auto

# What carries the tasks: with `redis` no RabbitMQ is needed, which is enough for a small project.
# stack_broker: rabbitmq

# The application's virtual host and user in RabbitMQ.
stack_vhost: NAME
stack_user: NAME

# The application's queues. Without this line workers consume every queue that it uses.
# stack_queues: "{{ ['default', 'math'] if stack_app_source == '' else [] }}"

# The workers: which queues each consumes, and how many tasks it runs at once; 0 is as the application's settings say.
# stack_workers:
#   - name: default
#     queues: "{{ stack_queues }}"
#     concurrency: "{{ 2 if stack_app_source == '' else 0 }}"

# Beat's scheduler, as for `celery beat -S`. Empty: as the application's settings say.
# stack_app_scheduler: ""

# early, as in Celery: a task that is interrupted is lost. late: it runs again, so it may run twice. Your own task_acks_late wins.
stack_acknowledge: early

# Who gets a message, once, when something is wrong: `["mailto:ops@example.org"]`, or the URL of a web hook.
# stack_watch_notify: []

# The stack's ports. Write another number if another program on the host has the port.
# stack_amqp_port: 5672
# stack_management_port: 15672
# stack_redis_port: 6379
# stack_flower_port: 5555
