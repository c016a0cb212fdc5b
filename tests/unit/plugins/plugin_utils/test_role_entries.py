"""The keys `when` and `template` of a role's description."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.role_entries import resolved

from tests.unit.shared.playbooks.role_arguments import noted


def test_an_entry_counts_unless_its_condition_is_false():
    entries = [{"name": "a"}, {"name": "b", "when": False}, {"name": "c", "when": True}]
    assert resolved(entries, str) == [{"name": "a"}, {"name": "c"}]


def test_a_template_becomes_the_content_and_other_values_stay():
    place = {"files": [{"path": "/a", "template": "a.j2"}], "absent": ["/b"], "remark": "why"}
    assert resolved(place, str.upper) == {**place, "files": [{"path": "/a", "content": "A.J2"}]}


@pytest.mark.parametrize(("when", "wanted"), [(True, {"names": ["age"]}), (False, {})])
def test_a_mapping_has_a_condition_as_a_whole(when, wanted):
    assert resolved({"when": when, "names": ["age"]}, str) == wanted


def test_keys_within_an_entry_are_the_users():
    services = [{"name": "a", "environment": {"when": "now", "template": "x"}}]
    assert resolved(services, str.upper) == services


def test_only_the_templates_of_the_wanted_paths_are_rendered():
    files = [{"path": "/a", "template": "a"}, {"path": "/b", "template": "b"}]
    assert resolved(files, {"b": "text"}.__getitem__, ["/b"]) == [{"path": "/b", "content": "text"}]


@pytest.mark.parametrize("when", ["redis_tls", "false", None, 1])
def test_a_condition_that_is_no_truth_value_is_refused(when):
    with pytest.raises(ValueError, match=f"`when` of `/a` is `{when}`"):
        resolved([{"path": "/a", "when": when}], str)


def test_a_file_with_two_texts_is_refused():
    with pytest.raises(ValueError, match="`/a` has both"):
        resolved([{"path": "/a", "template": "a", "content": ""}], str)


@pytest.mark.ci
def test_the_role_finds_a_template_beside_the_playbook_and_needs_none_that_is_left_out(tmp_path):
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/a.j2").write_text("owner {{ service_owner }}\n")
    files = [
        {"path": "/a", "template": "a.j2"},
        {"path": "/b", "template": "missing.j2", "when": "{{ 1 > 2 }}"},
    ]
    given = {"service_place": {"files": files}, "service_definitions": [{"name": "a", "when": False}]}
    arguments = noted("service", tmp_path, given)
    assert arguments["place"] == {"files": [{"path": "/a", "content": "owner service\n"}]}
    assert arguments["services"] == []
