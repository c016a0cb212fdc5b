"""The arguments for a deployment without Ansible are found by their module, wherever its task stands."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.deploy_record import module_arguments

from tests.support.repository import load


@pytest.mark.parametrize(("file", "module"), [("release", "release"), ("replace_programs", "rollout")])
def test_further_tasks_change_nothing(file, module):
    tasks, other = load(f"roles/celery_app/tasks/{file}.yml"), {"ansible.builtin.debug": {"msg": "x"}}
    found = module_arguments([other, *tasks, other], f"rabbitry.stack.{module}")
    assert found["home"] == "{{ celery_app_home }}"
