"""The types of the settings. Written by `./inv render` from their declarations."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NotRequired, Required, TypedDict

from .value_types import AppExtras, AppNames, Command, Definition, Directory, Environment, WorkerExtras


class Backup(TypedDict, total=False):
    """The keys of `stack_backup`."""

    at: str
    directory: str
    days: int
    weeks: int
    months: int
    key: str
    command: str


class Worker(WorkerExtras, total=False):
    """An entry of `stack_workers`."""

    name: Required[str]
    queues: list[str]
    concurrency: int
    pool: str
    autoscale: str
    time_limit: int
    soft_time_limit: int
    max_tasks_per_child: int
    max_memory_per_child: int
    memory_limit: str
    log_level: str
    quiet: bool
    gossip: bool
    arguments: list[str]
    unit_options: dict[str, list[str]]


class Program(TypedDict, total=False):
    """An entry of `stack_programs`."""

    name: Required[str]
    command: Required[Command]
    port: int
    socket: bool
    health: str
    domain: str
    replicas: int
    memory_limit: str
    hosts: list[str]
    environment: Environment


class SmokeTaskEntry(TypedDict, total=False):
    """An entry of `stack_app_smoke_tasks`."""

    name: Required[str]
    args: list[object]
    kwargs: dict[str, object]
    queue: str
    timeout: int


class Need(TypedDict, total=False):
    """An entry of `stack_app_needs`."""

    kind: Required[str]
    name: Required[str]
    at: str
    package: str
    ignored: str
    variable: str
    optional: bool


class AppSettings(AppExtras, total=False):
    """The settings that the inventory can give an application, by their keys in `stack_apps`."""

    flower_port: int
    vhost: str
    user: str
    source: str
    module: str
    install: str
    requirements: str
    constraints: list[str]
    groups: list[str]
    extras: list[str]
    venv: str
    python: str
    python_mirror: str
    index: str
    environment: Environment
    database_url: str
    packages: list[str]
    run_as: str
    user_groups: list[str]
    directories: list[str | Directory]
    writable: list[str]
    allow_development: list[str]
    public: list[str]
    exclude: list[str]
    needs: list[Need]
    keep_releases: int
    deploy_deadline: int
    smoke_tasks: list[SmokeTaskEntry]
    django_settings: str
    build_commands: list[Command]
    collectstatic: bool
    release_commands: list[Command]
    results: str
    defaults: str
    scheduler: str
    celery_set: str
    queue_type: str
    exchange: str
    queues: list[str]
    workers: list[Worker]
    programs: list[Program]
    prefetch: int
    acknowledge: str
    task_records: list[str]
    task_outcomes: bool
    keep_failed_arguments: bool
    keep_failed_in_deploy: bool
    longest_task: int
    longest_countdown: int
    beat: bool
    flower: bool
    flower_url_prefix: str
    password: str
    secret_key: str


class AppEntry(AppSettings, AppNames):
    """An application as `stack_apps` declares it, or the settings of a project that shares the stack."""


class StackVariables(TypedDict):
    """The `stack_*` variables of a host in their types; None for one that is invalid or has no value."""

    stack_env: str | None
    stack_project: str | None
    stack_runs_on: str | None
    stack_proxy: str | None
    stack_no_proxy: str | None
    stack_container_memory: str | int | None
    stack_broker_nodes: int | None
    stack_broker: str | None
    stack_redis_package: str | None
    stack_broker_url: str | None
    stack_broker_api_url: str | None
    stack_backend_url: str | None
    stack_broker_database: str | None
    stack_managed_ca: str | None
    stack_bind: str | None
    stack_address: str | None
    stack_ports: str | None
    stack_amqp_port: int | None
    stack_management_port: int | None
    stack_redis_port: int | None
    stack_sentinel_port: int | None
    stack_flower_port: int | None
    stack_tls: str | bool | None
    stack_amqp_tls_port: int | None
    stack_management_tls_port: int | None
    stack_redis_tls_port: int | None
    stack_sentinel_tls_port: int | None
    stack_tls_source: dict[str, str] | None
    stack_tls_names: list[str] | None
    stack_cluster_tls: bool | str | None
    stack_vhost: str | None
    stack_user: str | None
    stack_admin_user: str | None
    stack_monitor_user: str | None
    stack_flower_user: str | None
    stack_default_logins: bool | None
    stack_vhosts: list[Definition] | None
    stack_users: list[Definition] | None
    stack_exchanges: list[Definition] | None
    stack_extra_queues: list[Definition] | None
    stack_bindings: list[Definition] | None
    stack_policies: list[Definition] | None
    stack_operator_policies: list[Definition] | None
    stack_parameters: list[Definition] | None
    stack_prune: bool | None
    stack_rabbitmq_source: str | None
    stack_rabbitmq_vendor_url: str | None
    stack_rabbitmq_vendor_version: str | None
    stack_rabbitmq_vendor_erlang_version: str | None
    stack_rabbitmq_vendor_key: str | None
    stack_app_source: str | None
    stack_app_module: str | None
    stack_app_install: str | None
    stack_app_requirements: str | None
    stack_app_constraints: list[str] | None
    stack_app_groups: list[str] | None
    stack_app_extras: list[str] | None
    stack_app_venv: str | None
    stack_app_python: str | None
    stack_app_python_mirror: str | None
    stack_app_index: str | None
    stack_app_environment: Environment | None
    stack_app_broker_url: str | None
    stack_app_backend_url: str | None
    stack_app_redis_url: str | None
    stack_app_database_url: str | None
    stack_app_packages: list[str] | None
    stack_app_run_as: str | None
    stack_app_user_groups: list[str] | None
    stack_app_directories: list[str | Directory] | None
    stack_app_writable: list[str] | None
    stack_app_allow_development: list[str] | None
    stack_app_public: list[str] | None
    stack_app_exclude: list[str] | None
    stack_app_needs: list[Need] | None
    stack_app_keep_releases: int | None
    stack_app_deploy_deadline: int | None
    stack_app_smoke_tasks: list[SmokeTaskEntry] | None
    stack_app_django_settings: str | None
    stack_app_build_commands: list[Command] | None
    stack_app_collectstatic: bool | None
    stack_app_release_commands: list[Command] | None
    stack_app_results: str | None
    stack_app_defaults: str | None
    stack_app_scheduler: str | None
    stack_home: str | None
    stack_celery_set: str | None
    stack_queue_type: str | None
    stack_quorum_group_size: int | None
    stack_exchange: str | None
    stack_dead_letter_limit: int | None
    stack_queues: list[str] | None
    stack_workers: list[Worker] | None
    stack_programs: list[Program] | None
    stack_prefetch: int | None
    stack_acknowledge: str | None
    stack_task_records: list[str] | None
    stack_task_outcomes: bool | None
    stack_keep_failed_arguments: bool | None
    stack_keep_failed_in_deploy: bool | None
    stack_longest_task: int | None
    stack_longest_countdown: int | None
    stack_beat_enabled: bool | None
    stack_flower_enabled: bool | None
    stack_flower_url_prefix: str | None
    stack_watch_notify: list[str] | None
    stack_alerts: dict[str, int] | None
    stack_watch_ping: str | None
    stack_watch_restart: bool | None
    stack_metrics: bool | None
    stack_watch: bool | None
    stack_watch_port: int | None
    stack_backup: Backup | None
    stack_shell_path_users: list[str] | None
    stack_open_files: int | None
    stack_memory_high_watermark: str | float | None
    stack_disk_free_limit: str | int | None
    stack_state_dir: str | None
    stack_app_password: str | None
    stack_app_secret_key: str | None
    stack_admin_password: str | None
    stack_monitor_password: str | None
    stack_redis_password: str | None
    stack_flower_password: str | None
    stack_erlang_cookie: str | None
    stack_apps: list[AppEntry] | None
    # The labels of the applications that have only the servers.
    servers_only: NotRequired[list[str]]
    # The Redis database of the single application.
    only_db: NotRequired[int]
    # The first application, if it was removed.
    lacks_first: NotRequired[str]


@dataclass(frozen=True, kw_only=True, repr=False)
class StackValues:
    """The checked settings that belong to no application."""

    stack_env: str
    stack_project: str
    stack_runs_on: str
    stack_proxy: str
    stack_no_proxy: str
    stack_container_memory: str | int
    stack_broker_nodes: int
    stack_broker: str
    stack_redis_package: str
    stack_broker_url: str
    stack_broker_api_url: str
    stack_backend_url: str
    stack_broker_database: str
    stack_managed_ca: str
    stack_bind: str
    stack_address: str
    stack_ports: str
    stack_amqp_port: int
    stack_management_port: int
    stack_redis_port: int
    stack_sentinel_port: int
    stack_tls: str | bool
    stack_amqp_tls_port: int
    stack_management_tls_port: int
    stack_redis_tls_port: int
    stack_sentinel_tls_port: int
    stack_tls_source: dict[str, str]
    stack_tls_names: list[str]
    stack_cluster_tls: bool | str
    stack_admin_user: str
    stack_monitor_user: str
    stack_flower_user: str
    stack_default_logins: bool
    stack_vhosts: list[Definition]
    stack_users: list[Definition]
    stack_exchanges: list[Definition]
    stack_extra_queues: list[Definition]
    stack_bindings: list[Definition]
    stack_policies: list[Definition]
    stack_operator_policies: list[Definition]
    stack_parameters: list[Definition]
    stack_prune: bool
    stack_rabbitmq_source: str
    stack_rabbitmq_vendor_url: str
    stack_rabbitmq_vendor_version: str
    stack_rabbitmq_vendor_erlang_version: str
    stack_rabbitmq_vendor_key: str
    stack_app_broker_url: str
    stack_app_backend_url: str
    stack_app_redis_url: str
    stack_home: str
    stack_quorum_group_size: int
    stack_dead_letter_limit: int
    stack_watch_notify: list[str]
    stack_alerts: dict[str, int]
    stack_watch_ping: str
    stack_watch_restart: bool
    stack_metrics: bool
    stack_watch: bool
    stack_watch_port: int
    stack_backup: Backup
    stack_shell_path_users: list[str]
    stack_open_files: int
    stack_memory_high_watermark: str | float
    stack_disk_free_limit: str | int
    stack_state_dir: str
    stack_admin_password: str
    stack_monitor_password: str
    stack_redis_password: str
    stack_flower_password: str
    stack_erlang_cookie: str
    stack_apps: list[AppEntry]
