"""All filters of the collection; their functions are in plugin_utils and module_utils."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial, wraps
from typing import Any

from ansible.errors import AnsibleFilterError
from jinja2 import pass_context
from jinja2.runtime import Context

from ..module_utils.packages import libraries
from ..module_utils.packing import pack
from ..module_utils.rabbitmq import cluster, exported, objects
from ..module_utils.releases import shell_environment
from ..module_utils.stack.host_order import host_order
from ..plugin_utils import backup_key, controller_files, host_reports, role_entries, server_settings
from ..plugin_utils.inventory import environment, variable_files
from ..plugin_utils.inventory.unasked import unasked
from ..plugin_utils.plan import refit
from ..plugin_utils.schema import written
from ..plugin_utils.stack import (
    absent_hosts,
    apps,
    celery_programs,
    celery_settings,
    celery_workers,
    cluster_nodes,
    description,
    flower_config,
    layout,
    library,
    loader_variables,
    managed_addresses,
    prometheus,
    rabbitmq_vendor,
    role_alone,
    urls,
)
from ..plugin_utils.tags import shared_tag
from ..plugin_utils.topology import topology_applies
from ..plugin_utils.work_groups import known_groups, work_groups

FILTERS: dict[str, Callable[..., Any]] = {
    function.__name__: function
    for function in (
        absent_hosts.with_absent_hosts,
        apps.app_services,
        apps.app_logins,
        backup_key.backup_recipient,
        celery_settings.celery_settings,
        celery_programs.celery_program_services,
        celery_workers.celery_worker_services,
        cluster_nodes.long_names,
        cluster_nodes.group_size,
        controller_files.controller_files,
        description.stack_description,
        description.stack_hosts,
        environment.environment_file,
        environment.environment_texts,
        flower_config.flower_config,
        shell_environment.process_environment,
        host_reports.restored,
        host_reports.retired,
        layout.own_directories,
        libraries.system_packages,
        library.celery_library,
        loader_variables.celery_app_variables,
        loader_variables.celery_loader_variables,
        managed_addresses.managed_server,
        prometheus.prometheus_files,
        rabbitmq_vendor.rabbitmq_vendor,
        refit.plan_differences,
        role_alone.celery_app_defaults,
        role_alone.celery_fitted_workers,
        role_entries.resolved,
        server_settings.connect_address,
        server_settings.erlang_address,
        server_settings.is_host_name,
        server_settings.redis_files,
        server_settings.redis_lines,
        server_settings.redis_quoted,
        server_settings.server_ports,
        server_settings.with_port,
        server_settings.writable_in_unit,
        unasked,
        host_order,
        known_groups,
        shared_tag,
        topology_applies,
        work_groups,
        urls.amqp_url,
    )
} | {
    "celery_watched": celery_workers.watched,
    "definitions_document": objects.document,
    "layout": layout.host_layout,
    "packed_program": pack.script,
    "survivor_refusal": cluster.refusal,
    "whole_export": exported.whole,
}
# These keep a value as it is spelled.
SPELLING = ("environment_file", "environment_texts")


def as_filter(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Make a filter of a function; its error messages begin with the name of the filter."""

    @wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        try:
            return function(*args, **kwargs)
        except KeyError as error:
            raise AnsibleFilterError(f"{name}: the key {error} is missing") from error
        except (AttributeError, TypeError, ValueError) as error:
            raise AnsibleFilterError(f"{name}: {error}") from error

    return call


def with_spellings(function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a filter so that it can look up how the host's variable files write a value, such as `0042` for
    34, even in a playbook that makes no plan.
    """

    @pass_context
    @wraps(function)
    def call(context: Any, *args: Any, **kwargs: Any) -> Any:
        def decrypt(path: str) -> str:
            return str(context["lookup"]("ansible.builtin.unvault", path))

        with written.looking_in(lambda: variable_files.texts(context, decrypt)):
            return function(*args, **kwargs)

    return call


def with_templates(function: Callable[..., object]) -> Callable[..., object]:
    """Wrap a filter so that its second argument renders a template, as the task's own lookup would."""

    @pass_context
    @wraps(function)
    def call(context: Context, value: object, **kwargs: object) -> object:
        return function(value, partial(context["lookup"], "ansible.builtin.template"), **kwargs)

    return call


class FilterModule:
    """Registers the collection's Jinja filters with Ansible under their names."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        filters = {name: as_filter(name, function) for name, function in FILTERS.items()}
        filters["resolved"] = with_templates(filters["resolved"])
        return filters | {name: with_spellings(filters[name]) for name in SPELLING}
