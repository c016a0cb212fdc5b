"""Decides in preflight which of a host's running releases stay, and fits the plan to those."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from ...module_utils.stack.groups import APPLICATION, APPLICATION_GROUPS
from ..stack.application_facts import remember_report
from . import replacement
from .macos import is_mac
from .probed_host import ProbedHost, Vars


def judge(host: ProbedHost, arguments: Vars, *, is_local: bool, is_selected: bool) -> replacement.Verdict:
    """Compare each running release with its source, by preflight's `arguments`; containers have none."""
    has_releases = not host.engine and set(host.target.own_groups) & set(APPLICATION_GROUPS)
    if not (arguments["ships"] and has_releases):
        return replacement.Verdict()
    deploys = arguments["deploys"]
    replacements = {
        label: replacement.Replacement(
            app=app,
            host=host.target.host,
            source=host.sources[label],
            in_use=host.facts["in_use"].get(values["celery_app_home"]),
            is_local=is_local,
            copies=bool(app["build_commands"]) or is_mac(host.facts),
        )
        for app, values in zip(host.apps, host.role_variables, strict=False)
        if (label := app["label"]) not in host.kept
        and deploys in ("", label)
        and not host.sources[label].existing
    }
    verdict = replacement.judge(
        replacements,
        deploys=bool(deploys),
        any_commit=arguments["any_commit"],
        keeps_all=arguments["keeps_releases"],
    )
    return verdict if is_selected else replacement.Verdict(kept=verdict.kept)


def take_reports(
    host: ProbedHost, labels: Collection[str], run_module: Callable[[str, Vars], Mapping[str, Vars]]
) -> bool:
    """Save the queues and settings of these applications' running releases, which a colleague may have
    deployed. Returns whether that changes the plan.
    """
    is_new = False
    for app, values in zip(host.apps, host.role_variables, strict=False):
        if app["label"] in labels:
            home, facts = values["celery_app_home"], values["celery_app_facts"]
            asked = {"owner": APPLICATION, "home": home, "report_of": host.facts["in_use"][home]["release"]}
            report = run_module("rabbitry.stack.release", asked).get("report")
            is_new |= bool(report and remember_report(facts, report))
    return is_new
