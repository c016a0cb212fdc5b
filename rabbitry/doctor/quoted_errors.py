"""Says which known problem prints the error that a finding quotes, by the symptoms that `explain` uses."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.judge import problems_caused_by
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.service import UNKNOWN
from ansible_collections.rabbitry.stack.plugins.module_utils.explanation.report import IN_THE_WAY

# The beginnings of the line that a finding gets.
SURE, GUESSED = "a known error: ", "perhaps a known error: "
# An overdue entry keeps its error until its next run, whereas an outage that lasts has a finding of its own.
OVERDUE, OUTAGES = "beat/entry_overdue", ("celery/connection_refused", "redis/server_down")


def with_known_error(finding: Finding) -> Finding:
    """The finding with a line about the known problem whose error it quotes, if that is another problem than
    its own. If its cause was unknown, that problem becomes its cause, and then a guess counts too.
    """
    is_unknown = finding.why == UNKNOWN and not finding.cause
    quoted = [finding.wrong, *finding.evidence] if is_unknown else finding.evidence
    # The last lines of a service that a user has stopped say nothing about that.
    was_stopped = finding.own and finding.service
    # Nor may a known problem contradict what a trial has shown.
    is_settled = finding.blind or was_stopped or finding.why == IN_THE_WAY
    if not quoted or is_settled or any(one.startswith((SURE, GUESSED)) for one in quoted):
        return finding
    # Reading the pages takes time, which a healthy stack does not spend.
    from rabbitry.doctor.entries import entries
    from rabbitry.doctor.symptoms import rank

    own = finding.cause or finding.slug
    known = entries()
    if is_unknown:
        # Its own symptoms would hide weaker ones.
        known = {slug: entry for slug, entry in known.items() if slug != own}
    match = next(iter(rank("\n".join(quoted), known)), None)
    if not match or match.entry.slug == own or (own == OVERDUE and match.entry.slug in OUTAGES):
        return finding
    entry = match.entry
    if not is_unknown and (not match.is_sure or entry.slug in problems_caused_by(own, known)):
        return finding
    page = f"./inv help {entry.slug}"
    evidence = (*finding.evidence, f"{SURE if match.is_sure else GUESSED}{entry.why} ({page})")
    if not is_unknown:
        return replace(finding, evidence=evidence)
    # The problem's own fix does nothing, since its check has not found it.
    _, is_open, otherwise = finding.command.partition(f"{UNKNOWN}; ")
    command = f"{page}   # {otherwise}" if is_open else finding.command
    return replace(finding, evidence=evidence, why=entry.why, cause=entry.slug, command=command)
