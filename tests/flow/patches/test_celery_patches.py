"""Each patch is still needed, and works, with every supported Celery. This needs a package index."""

from __future__ import annotations

import pytest

from tests.support.celery_faults.each_patch import EachPatch

pytestmark = pytest.mark.long


class TestEachCelery(EachPatch):
    pass
