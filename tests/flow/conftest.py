"""Hosts that the flow's tests share: one for each file or parameter set, removed when its tests are over."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.support.checkout import Checkout
from tests.support.lived_in import share
from tests.support.lived_in.watch import WATCH


@pytest.fixture(scope="module")
def bare() -> Iterator[Checkout]:
    """A fresh clone on a fresh Debian 13 with systemd, where no stack is set up."""
    with Checkout.fresh("bare") as found:
        yield found


@pytest.fixture(scope="module")
def running() -> Iterator[Checkout]:
    """A clone whose stack is up, on Debian 13 with systemd."""
    with Checkout.fresh("running") as found:
        found.inv("up", seconds=300)
        yield found


@pytest.fixture(scope="module", autouse=True)
def _share_during_destroy() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(WATCH, "command", share.before_command)
        yield
