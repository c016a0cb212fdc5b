"""Checks of the application: the tasks that the inventory names in `stack_app_smoke_tasks`."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import masked
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.model_settings import SmokeTask

from rabbitry.call import ending
from rabbitry.call.application import Application, Request
from rabbitry.errors import StackError
from rabbitry.messages import called
from rabbitry.servers.check_result import Broken
from rabbitry.servers.clients import Clients
from rabbitry.servers.wait import Deadline, until
from rabbitry.smoke.sent_tasks import SmokeTasks
from rabbitry.stack.environment import Environment

pytestmark = pytest.mark.smoke_check(deadline=15.0, needs=("broker", "publishing", "redis"))


def test_the_smoke_task_succeeds(
    own_task: SmokeTask, clients: Clients, environment: Environment, smoke_tasks: SmokeTasks
) -> None:
    """The smoke task succeeds."""
    application, name = Application(environment, clients), own_task.name
    request = Request(
        task=name, args=[*own_task.args], kwargs={**(own_task.kwargs or {})}, queue=own_task.queue
    )
    try:
        if name not in {one.name for one in application.listing.tasks}:
            raise Broken(f"the application has no task `{name}`", hint="./inv call   # lists its tasks")
        sent = application.send(request)
    except StackError as error:
        raise Broken(error.message, hint=error.hint) from error

    def has_started() -> bool:
        noted = called.read(clients, sent.id)
        return bool(noted and (noted.has_started or noted.end))

    # The task's time limit counts from its start.
    if not until(has_started, Deadline(smoke_tasks.timeout)):
        smoke_tasks.need_free(sent.queue)
    outcome, fault = ending.wait(application, sent, ending.Wish(timeout=own_task.timeout), lambda _: None)
    if fault:
        raise Broken(fault.message, hint=fault.hint)
    if outcome.state != "SUCCESS":
        why = masked(outcome.error or outcome.state, clients.secrets.values())
        raise Broken(f"`{name}` failed: {why}", hint=f"./inv tasks {sent.id}")
