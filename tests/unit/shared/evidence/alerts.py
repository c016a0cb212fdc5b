"""What the checks say of quick evidence, for a stack with the given alerts."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.catalog import judge_of

from rabbitry.doctor.entries import entries
from rabbitry.doctor.symptoms import rank
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.quick import look
from tests.unit.shared.stack.stack_document import document


def said(alerts=None, watched=True, limit=0, **parts):
    """The sentences of all findings; each must lead `explain` to its entry."""
    plan = document() | {"alerts": alerts or {}}
    plan["apps"][0]["dead_letter_limit"] = limit
    plan["hosts"][0]["services"] += [{"name": "stack-watch", "description": ""}] * watched
    found = judge_of(Stack.from_data(plan)).findings([look(**parts).evidence])
    new = [one for one in found if not one.service or one.slug.startswith("backup")]
    assert [rank(one.wrong, entries())[0].entry.slug for one in new] == [one.slug for one in new]
    return [one.wrong for one in found]
