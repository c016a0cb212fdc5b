"""Tasks that are put together give what their page says; Flower's HTTP API tells of them."""

from __future__ import annotations

import pytest

from tests.examples.promises.canvas import Canvas
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestCanvas(Canvas, Deployed):
    name = "canvas"
