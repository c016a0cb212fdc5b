"""Keeps `call` from running the code from before a save in silence, or from waiting for a failed worker."""

from __future__ import annotations

import time

from rabbitry import report
from rabbitry.dev_shared import dev_state
from rabbitry.dev_shared.dev_state import DevState
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment

PAUSE = 0.02
# Seconds after which the user is told of the waiting; `dev` needs less for a save of code.
SILENT = 2.0


class DevWatch:
    """Reads the state of the `dev` that runs an application, if one does."""

    def __init__(self, environment: Environment, app: str) -> None:
        self._environment, self._app = environment, app
        self._said: set[str] = set()

    def prepared(self) -> DevState | None:
        """Wait while `dev` prepares its processes, and return its state then; None if it does not run."""
        began = time.monotonic()
        while (state := dev_state.read(self._environment, self._app)) and state.phase == "preparing":
            if state.question:
                self._say(f"`dev` waits for your answer in its terminal: {state.question.strip()}")
            elif time.monotonic() > began + SILENT:
                self._say("waiting for `dev`, which prepares the processes for the latest code")
            time.sleep(PAUSE)
        return state

    def wait(self, *, warns: bool = True) -> None:
        """Return when `dev` has started the workers that it is going to have; StackError if these failed."""
        state = self.prepared()
        if state and state.phase == "outdated" and warns:
            self._say(f"warning: `dev` still runs the code from before your last save: {state.reason}")
        if faults := dev_state.faults(self._environment, self._app):
            raise StackError.of(faults)

    def is_starting(self) -> bool:
        """Whether the workers of `dev` run and are not ready yet."""
        state = dev_state.read(self._environment, self._app)
        return bool(state and state.phase == "started" and state.queues is None)

    def without_worker(self, queue: str) -> DevState | None:
        """The state of `dev` if its workers are ready and none of them takes `queue`; else None."""
        state = dev_state.read(self._environment, self._app)
        return state if state and state.queues is not None and queue not in state.queues else None

    def _say(self, text: str) -> None:
        if text not in self._said:
            self._said.add(text)
            report.note(text)
