"""The warnings of `up` and `deploy` about applications: doctor's checks on the trial import's facts."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ansible_collections.rabbitry.stack.plugins.module_utils.checks import cluster
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.evidence import Evidence
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import QUEUE, Finding, subject_of
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems import application, celery_queues
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import checks
from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.fact_types import (
    AppFacts,
    Project,
)

from rabbitry.doctor.entries import entries
from rabbitry.errors import Fault
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def warnings(environment: Environment, stack: Stack, only: str = "") -> list[Fault]:
    """Return warnings about what cannot work in the stack's applications, or in the one named `only`, from
    the facts that `up` or `deploy` saved when it imported them.
    """
    facts = files.json_or_empty(environment.state / "applications.json")
    # The command of a project has only its part of the stack.
    whole = Stack.load(environment.stack) if environment.project else stack
    return [
        fault
        for of_app in stack.per_app()
        if only in ("", of_app.app.name)
        if (project := facts.get(of_app.app.name, {}).get("report", {}).get("project"))
        for fault in of_project(whole, of_app, project)
    ]


def of_project(whole: Stack, stack: Stack, project: Mapping[str, object]) -> Iterator[Fault]:
    """Run doctor's application checks on the facts in `project`, and yield a warning for each finding.
    `stack` has only that application; all workers of the `whole` stack are assumed to run.
    """
    nodes = {
        f"{worker.service}@{worker.host}": worker.queues
        for app in whole.apps
        if app.vhost == stack.app.vhost
        for worker in app.workers
    }
    evidence = _evidence(stack, AppFacts(project=Project.of(project), nodes=nodes)).for_app(
        stack.app, whole.apps
    )
    for slug, check in checks().items():
        if check.__module__ == application.__name__ and isinstance(found := check(stack, evidence), Finding):
            yield Fault(found.wrong, found.command or entries()[slug].command, found.evidence)
    # Preflight has warned if all queues are classic ones.
    if len(whole.brokers) > 1 and stack.app.queue_type == "quorum" and stack.app.of_another_type:
        yield Fault(cluster.without_copies(stack.app.of_another_type), cluster.WITH_PRIORITIES)
    for queue, sender in Project.of(project).sends_to.items():
        evidence = _evidence(stack, AppFacts(sends_to=[queue], nodes=nodes))
        is_consumed = any(queue in queues for queues in nodes.values())
        for finding in () if is_consumed else celery_queues.queue_not_consumed(stack, evidence):
            if finding.subject == subject_of(stack, QUEUE, queue) and stack.app.workers:
                yield Fault(f"{finding.wrong}, to which `{stack.app.module}` sends {sender}", finding.command)


def _evidence(stack: Stack, facts: AppFacts) -> Evidence:
    return Evidence("", 0, apps={stack.app.name: facts}, app_name=stack.app.name)
