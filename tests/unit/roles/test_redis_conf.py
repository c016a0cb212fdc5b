"""The configuration of Redis, as its versions read it."""

from __future__ import annotations

from collections.abc import Mapping

import yaml
from ansible.plugins.filter.core import regex_replace, to_bool
from ansible.plugins.test.core import search
from ansible_collections.rabbitry.stack.plugins.plugin_utils.plan.redis_users import COMMANDS
from ansible_collections.rabbitry.stack.plugins.plugin_utils.server_settings import (
    redis_lines,
    redis_quoted,
    server_ports,
)
from jinja2 import Environment

from tests.support.repository import text

VALUES = {
    "__redis_access_file": "/etc/redis/access.conf",
    "__redis_data_dir": "/var/lib/redis",
    "__redis_replicated": False,
    "redis_bind": "127.0.0.1",
    "redis_tls": False,
    "__redis_ports": server_ports(6379, 0, False),
    "__redis_secret_pattern": "pass$",
    "__redis_certificate_path": "/etc/rabbitry/certificates/redis",
    "redis_max_memory": "512mb",
    "redis_databases": 16,
    "redis_persist": True,
    "redis_flush_each_write": False,
    "redis_default_login": False,
}


def written(
    platform: Mapping[str, object] = VALUES, words: tuple[str, ...] = ("save",), **settings: object
) -> list[str]:
    """The lines that begin with one of these words; by default those that say when Redis saves."""
    environment = Environment(trim_blocks=True)
    environment.filters |= {"bool": to_bool, "rabbitry.stack.redis_quoted": redis_quoted}
    environment.filters["rabbitry.stack.redis_lines"] = redis_lines
    environment.tests["search"] = search
    template = environment.from_string(text("roles/redis/templates/etc/redis/redis.conf.j2"))
    lines = template.render({**VALUES, **platform, "redis_settings": settings}).splitlines()
    return [line for line in lines if line.startswith(words)]


def test_a_secret_setting_is_not_in_the_file_whose_differences_are_shown() -> None:
    assert written(words=("requirepass", "hz"), requirepass="secret", hz=20) == ["hz 20"]


def test_a_list_repeats_its_directive() -> None:
    settings = {"rename-command": ['FLUSHALL ""', 'FLUSHDB ""'], "activedefrag": True}
    lines = written(words=("rename", "activedefrag"), **settings)
    assert lines == ["activedefrag yes", 'rename-command FLUSHALL ""', 'rename-command FLUSHDB ""']


def test_redis_7_gets_all_pairs_in_one_line_and_redis_6_each_in_its_own() -> None:
    assert written() == ["save 3600 1 300 100 60 10000"]
    assert written(save="900 1") == ["save 3600 1 300 100 60 10000", "save 900 1"]
    apart = yaml.safe_load(text("roles/redis/vars/RedHat-9.yml"))["__redis_save_lines"]
    assert written({"__redis_save_lines": apart}) == ["save 3600 1", "save 300 100", "save 60 10000"]


def test_an_application_may_name_its_connections_in_redis_6_whose_whole_client_is_administrative() -> None:
    environment = Environment()
    environment.filters["regex_replace"] = regex_replace
    template = environment.from_string(
        yaml.safe_load(text("roles/redis/vars/main/names.yml"))["__redis_users"]
    )
    given = {"__redis_wanted_users": f"{COMMANDS} (+psubscribe &a)"}
    rules = template.render(given | yaml.safe_load(text("roles/redis/vars/RedHat-9.yml"))).split()
    assert rules.index("-@admin") < rules.index("+client|setname")
    assert rules[-2:] == ["+psubscribe", "&a"] and not {"-function", "-client|tracking"} & {*rules}
    assert template.render(given) == given["__redis_wanted_users"]


def test_a_broker_flushes_each_write_unless_the_user_s_later_line_says_otherwise() -> None:
    broker, words = {"redis_flush_each_write": True}, ("appendfsync",)
    assert written(words=words) == ["appendfsync everysec"]
    assert written(broker, words) == ["appendfsync always"]
    assert written(broker, words, appendfsync="everysec")[-1] == "appendfsync everysec"


def test_a_plain_port_is_closed_with_tls_only_and_clients_need_no_certificate() -> None:
    ports = ("port", "tls-port", "tls-auth")
    assert written(words=ports) == ["port 6379"]
    both = written({"__redis_ports": server_ports(6379, 6380, False)}, ports)
    assert both == ["port 6379", "tls-port 6380", "tls-auth-clients no"]
    only = written({"redis_tls": True, "__redis_ports": server_ports(6380, 0, True)}, ports)
    assert only == ["port 0", "tls-port 6380", "tls-auth-clients no"]


def test_a_replica_s_own_file_decides_nothing_about_tls() -> None:
    """Redis writes there what it had, which the declared lines have to end."""
    assert written({"__redis_replicated": True, "redis_address": "a", "__redis_acl_file": "u"}, ("tls",)) == [
        "tls-port 0",
        "tls-replication no",
    ]
