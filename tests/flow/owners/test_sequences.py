"""Random sequences of commands in three projects: each command changes only what it names."""

from __future__ import annotations

import random
from pathlib import Path

import pytest

from tests.flow.owners.machine import Machine, Servers
from tests.flow.owners.model import Model

pytestmark = [pytest.mark.hosts, pytest.mark.long]

STEPS = 24


@pytest.mark.parametrize(("seed", "servers"), [(1, "own"), (3, "managed")])
def test_the_projects_have_what_the_model_has_after_each_step(
    seed: int, servers: Servers, tmp_path: Path
) -> None:
    with Machine.fresh(tmp_path, servers) as machine:
        model = Model(machine, random.Random(seed))
        for _ in range(STEPS):
            model.step()
            model.compare()
        print("\n".join(model.done))
