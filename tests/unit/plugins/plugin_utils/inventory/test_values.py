"""What preflight refuses in single values: each by its message and hint; unusual but good ones pass."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import variables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema import written

from tests.unit.shared.stack.healthy_model import FILE, faults_of, worker


@pytest.mark.parametrize(
    ("changes", "message", "hint"),
    [
        (
            {"stack_amqp_port": 70000},
            "`stack_amqp_port` is `70000` and must be from 1 to 65535: the broker's port for AMQP",
            f"write `stack_amqp_port: 5672` in {FILE}",
        ),
        (
            {"stack_redis_port": 0},
            "`stack_redis_port` is `0` and must be from 1 to 65535",
            "stack_redis_port: 6379",
        ),
        ({"stack_redis_port": "redis"}, "`redis` and must be a whole number", "stack_redis_port: 6379"),
        ({"stack_redis_port": True}, "`True` and must be a whole number", "stack_redis_port: 6379"),
        ({"stack_beat_enabled": "maybe"}, "`maybe` and must be true or false", "stack_beat_enabled: true"),
        (
            {"stack_queues": "default"},
            "`stack_queues` is `default` and must be a list",
            "stack_queues: [default]",
        ),
        ({"stack_queues": ["a,b"]}, "without spaces, `,`", "default"),
        ({"stack_app_environment": "A=b"}, "`A=b` and must be a mapping", "correct `stack_app_environment`"),
        ({"stack_celery_set": 5.7}, "`5.7` and must be a text, in quotes", 'stack_celery_set: "…"'),
        ({"stack_celery_set": "5.5"}, "`5.5` and must be `5.6` or `5.7`", 'stack_celery_set: "5.7"'),
        ({"stack_user": None}, "`stack_user` has no value: the app", "stack_user: app"),
        ({"stack_prune": None}, "`stack_prune` has no value", "remove the line `stack_prune:`"),
        ({"stack_home": None}, "`stack_home` has no value", "to use the default"),
        ({"stack_container_memory": None}, "has no value", "stack_container_memory: 1GB"),
        ({"stack_redis_password": None}, "`stack_redis_password` has no value", "remove"),
        (
            {"stack_queue_type": "lazy"},
            "`lazy` and must be `quorum` or `classic`",
            "stack_queue_type: quorum",
        ),
        ({"stack_vhost": ""}, "`stack_vhost` must not be empty", "stack_vhost: app"),
        ({"stack_vhost": "a\nb"}, "without control characters", "stack_vhost: app"),
        ({"stack_user": "é" * 128}, "1 to 255 bytes", "stack_user: app"),
        ({"stack_admin_user": "a:b"}, "which ends the name in HTTP logins", "stack_admin_user: admin"),
        ({"stack_bind": "not an address"}, "must be an IP address or a host name", "stack_bind: 0.0.0.0"),
        ({"stack_home": "opt"}, "`opt` and must be an absolute path", "stack_home: /opt/rabbitry"),
        (
            {"stack_app_module": "my-app"},
            "`my-app` and must be a dotted Python module",
            "stack_app_module: sample",
        ),
        (
            {"stack_app_django_settings": "shop/settings.py"},
            "`shop/settings.py` and must be a dotted Python module such as `shop.settings`",
            "stack_app_django_settings: shop.settings",
        ),
        ({"stack_app_directories": ["media"]}, "absolute path", "/srv/shop/media"),
        ({"stack_app_directories": [{"path": "/srv/m", "mode": "rwx"}]}, "absolute path", "/srv/shop/media"),
        ({"stack_app_packages": ["lib magic"]}, "name of a package", "libmagic1"),
        ({"stack_flower_url_prefix": "flower"}, "such as `/flower`", "/flower"),
        ({"stack_flower_user": "fleur-é"}, "ASCII characters", "stack_flower_user: flower"),
        ({"stack_flower_password": "fleur-é"}, "must be ASCII characters", ""),
        (
            {"stack_watch_notify": "mailto:a@example.org"},
            "must be a list",
            'notify: ["mailto:ops@example.org"]',
        ),
        ({"stack_watch_notify": ["a@example.org"]}, "an address that begins with `mailto:`", "mailto:ops"),
        ({"stack_watch_notify": ["slack:T0/B0/x"]}, "`slack:https://`", "mailto:ops"),
        ({"stack_watch_notify": ["https:///hook"]}, "`https://`", "mailto:ops"),
        (
            {"stack_watch_ping": "hc-ping.com/x"},
            "begins with `https://`",
            "stack_watch_ping: https://hc-ping",
        ),
        ({"stack_watch_restart": "often"}, "must be true or false", "stack_watch_restart: true"),
        ({"stack_watch_port": 70000}, "`70000` and must be from 1 to 65535", "stack_watch_port: 9672"),
        ({"stack_app_results": "django-db"}, "`redis` or `settings`", "stack_app_results: redis"),
        ({"stack_app_release_commands": "migrate"}, "must be a list", "stack_app_release_commands: ["),
        (
            {"stack_app_release_commands": ["true", "echo 'x"]},
            "`stack_app_release_commands[1]` is `echo 'x` and must be a list of words, or a string",
            "migrate",
        ),
        ({"stack_app_release_commands": [[]]}, "must be a list of words", "migrate"),
        ({"stack_app_release_commands": [{"a": 1}]}, "must be a list of words", "migrate"),
        ({"stack_app_release_commands": [["echo", ["x"]]]}, "must be a list of words", "migrate"),
        ({"stack_longest_task": -1}, "`-1` and must be from 0 to 604800", "stack_longest_task: 300"),
        ({"stack_longest_task": 10**6}, "`1000000` and must be from 0 to 604800", "stack_longest_task: 300"),
        ({"stack_disk_free_limit": "lots"}, "must be a size such as `200MB`", "stack_disk_free_limit: 200MB"),
        ({"stack_memory_high_watermark": "x"}, "share of the memory from 0 to 1", "watermark: 0.4"),
        ({"stack_prefetch": -1}, "`-1` and must be from 1 to 65535", "stack_prefetch: 4"),
        ({"stack_open_files": 10}, "`10` and must be from 1024 to", "stack_open_files: 65536"),
        ({"stack_env": "a/b"}, "`a/b` and must be letters, digits", "stack_env: local"),
        (
            {"stack_queues": ["default", "math", "a b"]},
            "`stack_queues[2]` is `a b`",
            "`default` in its place",
        ),
        ({"stack_queues": ["default", "math", 5]}, "`stack_queues[2]` is `5`", "` in its place, in quotes"),
        ({"stack_task_records": ["flour"]}, "must be `flower` or `log`", "write `flower` in its place"),
        ({"stack_task_records": [None]}, "has no value", "write `flower` in its place"),
        ({"stack_queues": ["default", "math", "amq.x"]}, "beginning neither with `amq.`", "default"),
        ({"stack_queues": ["default", "math", "celery_delayed_1"]}, "nor `celery_delayed_`", "default"),
    ],
)
def test_a_wrong_value_is_refused(changes: dict[str, Any], message: str, hint: str) -> None:
    found = faults_of(changes)
    assert [fault for fault in found if message in fault.message and hint in fault.hint], found


@pytest.mark.parametrize(
    "changes",
    [
        {"stack_vhost": "/", "stack_user": "a/%2F@:\"' b"},
        {"stack_vhost": "%2F ä \"' @:", "stack_user": ":"},
        {"stack_app_password": "/ %2F\"'@:#?&=+$\\", "stack_redis_password": "p%40w d"},
        {"stack_amqp_port": "5673", "stack_beat_enabled": "no"},
        {
            "stack_watch_notify": [
                "mailto:ops@example.org?via=smtp://me:p%40ss@mail.example.org:587",
                "http://10.0.0.7:8080/hook?key=a",
                "slack:https://hooks.slack.com/services/T0/B0/x",
                "apprise:tgram://123:abc/456",
            ],
            "stack_watch_ping": "https://hc-ping.com/0b1c",
        },
        {"stack_bind": "::", "stack_app_module": "my.tasks:celery_app"},
        {"stack_memory_high_watermark": "1GB", "stack_disk_free_limit": 50000000},
        {"stack_app_django_settings": "", "stack_app_secret_key": "", "stack_app_release_commands": []},
        {"stack_app_release_commands": ["python manage.py load 'two words'", ["sh", "-c", "a && b", 3]]},
        {"stack_flower_enabled": False, "stack_flower_port": 6379},
        {"stack_app_environment": None},
        worker(autoscale="8,2", pool="prefork", time_limit=300, soft_time_limit=270, log_level="INFO"),
    ],
)
def test_unusual_but_good_values_pass(changes: dict[str, Any]) -> None:
    assert faults_of(changes) == []


def test_values_given_as_text_are_converted() -> None:
    stack, faults = variables.read_model({"stack_amqp_port": "5673", "stack_beat_enabled": "no"})
    assert (stack, faults) == ({"stack_amqp_port": 5673, "stack_beat_enabled": False}, {})


@pytest.mark.parametrize("line", ["stack_no_proxy: >\n a,\n b\n", "stack_broker_url: >\n amqp://u:p@q1/v\n"])
def test_a_folded_text_is_one_line(line: str) -> None:
    assert variables.read_model(DataLoader().load(line))[1] == {}
    assert variables.read_model(DataLoader().load(f"{line}\n more\n"))[1]


def test_a_secret_is_never_shown() -> None:
    (fault,) = faults_of({"stack_app_password": "hush\nhush"})
    assert "hush" not in fault.message + fault.hint
    assert fault.message.startswith("`stack_app_password` has a value that is not shown and must be")


def test_all_faults_come_at_once() -> None:
    assert len(faults_of({"stack_amqp_port": 0, "stack_vhost": "", **worker(queues=["ghost"])})) == 5


@pytest.mark.parametrize(
    ("line", "message", "hint"),
    [
        ("stack_app_python: 3.10", "is `3.10` and must be a text, in quotes", '`stack_app_python: "3.10"`'),
        ("stack_vhost: 0042", "is `0042` and must be a text, in quotes", '`stack_vhost: "0042"`'),
        ("stack_user: no", "is `no` and must be a text, in quotes", '`stack_user: "no"`'),
        ("stack_user: 2024-01-02", "is `2024-01-02` and must be a text", '`stack_user: "2024-01-02"`'),
        ("stack_redis_password: 0042", "has a value that is not shown", '`stack_redis_password: "…"`'),
        (
            "stack_amqp_port: 05672",
            "is `05672` and must be a whole number without a leading zero",
            "stack_amqp_port: 5672",
        ),
        (
            "stack_longest_task: 1:30",
            "is `1:30` and must be a whole number without a leading zero",
            "longest_task: 300",
        ),
    ],
)
def test_a_text_that_yaml_took_for_something_else_is_told_as_it_was_written(
    line: str, message: str, hint: str
) -> None:
    with written.looking_in(lambda: [line]):
        (fault,) = faults_of(DataLoader().load(line))
    assert message in fault.message and hint in fault.hint and "34" not in fault.message + fault.hint
