"""The result of an action that refuses because of faults."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..module_utils.messages.errors import Fault as Fault
from ..module_utils.messages.hints import for_ansible


def refusal(faults: Sequence[Fault]) -> dict[str, Any]:
    """Build the result with which an Ansible action fails: it lists all faults, and the first is
    its message.
    """
    more = f" (and {len(faults) - 1} more)" if len(faults) > 1 else ""
    first = {"failed": True, "msg": faults[0].message + more, "hint": faults[0].hint}
    return for_ansible({**first, "faults": [fault.as_dict() for fault in faults]})
