"""Running containers tell a new clone which defaults their applications were set up with."""

from __future__ import annotations

import uuid

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.containers import installed
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import PROJECT, SERVICE

from tests.support import images
from tests.support.docker import docker

pytestmark = pytest.mark.hosts

BACKEND = 'CELERY_RESULT_BACKEND="redis://:secret@redis-server:6379/3"'


def test_a_worker_without_the_variable_is_of_an_earlier_release(tmp_path):
    (tmp_path / "celery-old.env").write_text('CELERY_CONFIG_MODULE="stack_settings"\n')
    (tmp_path / "celery-my-new.env").write_text(f'RABBITRY_DEFAULTS="celery"\n{BACKEND}\n')
    (tmp_path / "celery.env").write_text('RABBITRY_DEAD_LETTERS="limited"\nRABBITRY_DEFAULTS="celery"\n')
    project = f"rabbitry-{uuid.uuid4().hex[:8]}"
    assert installed.applications(project) == {}
    labels = [f"--label={PROJECT}={project}", f"--label={SERVICE}=stack-worker-default"]
    options = ["-d", "--rm", "--init", f"--name={project}", f"--volume={tmp_path}:/etc/rabbitry:ro", *labels]
    docker("run", *options, images.ensure("trixie", ()), "sleep", "300")
    try:
        assert installed.applications(project) == {
            "": {"defaults": "celery", "limits_dead_letters": True},
            "old": {"defaults": "stack"},
            "my-new": {"defaults": "celery", "db": 3},
        }
    finally:
        docker("rm", "--force", project)
