"""Finds handlers that should add periodic tasks, but were connected after Celery had sent their signal."""

from __future__ import annotations

import inspect
import re
import weakref
from collections.abc import Iterator
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from .variables import watch_variables

# That file needs Python 3.10, and `init` imports this one in older environments too.
if TYPE_CHECKING:
    from .fact_types import BadEntry

SIGNALS = ("on_after_configure", "on_after_finalize")
ABOUT_SCHEDULE = re.compile(r"add_periodic_task|beat_schedule")
# {signal that was sent: the keys of its receivers at that time}
CALLED: dict[Any, set[object]] = {}


def imported_app(module: str) -> Any:
    """Import a Celery application and its tasks in beat's order, and record which handlers it calls."""
    from celery import Celery
    from celery.app.utils import find_app

    def note(signal: Any, **_: object) -> None:
        CALLED.setdefault(signal, set()).update(key for key, _ in signal.receivers)

    def on_init(app: Any) -> None:
        for name in SIGNALS:
            getattr(app, name).connect(note, weak=False)

    watch_variables()
    # Celery's hook for the end of its constructor, which does nothing by default.
    Celery.on_init = on_init
    app = find_app(module)
    # Beat and workers read a setting before they import the tasks, which sends `on_after_configure`.
    app.conf.get("timezone")
    app.loader.import_default_modules()
    app.finalize()
    return app


def late_handlers(app: Any) -> Iterator[BadEntry]:
    """Yield the handlers that were never called, if their module adds to the schedule."""
    for name in SIGNALS:
        signal = getattr(app, name)
        for key, receiver in signal.receivers if signal in CALLED else ():
            handler: Any = receiver() if isinstance(receiver, weakref.ReferenceType) else receiver
            # A handler may have no source, or be gone.
            with suppress(OSError, TypeError, AttributeError):
                module: Any = inspect.getmodule(handler)
                if key not in CALLED[signal] and ABOUT_SCHEDULE.search(inspect.getsource(module)):
                    place = f"{module.__name__}.{handler.__qualname__}"
                    yield {"name": place, "task": "", "kind": name, "detail": ""}
