"""A Django project whose schedule and results are tables: beat follows the one, results come by the other."""

from __future__ import annotations

import pytest

from tests.examples.promises.django_tables import DjangoTables
from tests.support.example import Deployed


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDjangoTables(DjangoTables, Deployed):
    name = "django_tables"
