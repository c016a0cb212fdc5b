"""A host that a run leaves out stays in the model."""

import json

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.absent_hosts import with_absent_hosts

SEEN = {"name": "h2", "supervisor": "systemd", "logs": "/var/log/rabbitry"}
HOSTS = [{"name": "h1", "logs": "/var/log/rabbitry", "groups": ["workers"]}, SEEN]


def test_it_keeps_what_was_last_seen_and_gets_what_the_inventory_says():
    mac = {"name": "h1", "supervisor": "launchd", "logs": "/opt/homebrew/var/log/rabbitry"}
    former = json.dumps({"hosts": [{**mac, "groups": []}, {**SEEN, "supervisor": "supervisord"}]})
    assert with_absent_hosts(HOSTS, ["h1"], former) == [{**mac, "groups": ["workers"]}, SEEN]


@pytest.mark.parametrize("former", [None, "", "[]", '{"hosts": []}'])
def test_one_that_was_never_seen_is_taken_to_be_like_the_others(former):
    assert with_absent_hosts(HOSTS, ["h1"], former)[0]["supervisor"] == "systemd"
