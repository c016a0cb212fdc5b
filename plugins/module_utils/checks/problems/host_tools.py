"""The servers' command-line tools, which only `doctor` runs."""

from __future__ import annotations

from ...facts.sections.host import NOT_FOUND, FailedTool
from ...stack.model import Stack
from ..evidence import Evidence
from ..finding import Finding

SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def tool_fails(stack: Stack, evidence: Evidence) -> list[Finding]:
    """A tool such as `rabbitmqctl` is on PATH, and fails when it is run."""
    return [_finding(tool, evidence.host) for tool in evidence.facts.failed_tools]


def _finding(tool: FailedTool, host: str) -> Finding:
    wrong = f"`{tool.command}` fails"
    if NOT_FOUND in tool.lines[0]:
        wrong += ": sudo's PATH lacks the folder of the tool"
        command = f"sudo /usr/sbin/visudo   # on {host}: add /usr/sbin to `secure_path`"
    elif tool.expired:
        wrong += f": the account `{tool.expired}` has expired"
        command = f"sudo usermod --expiredate '' {tool.expired}   # on {host}"
    elif tool.path:
        wrong += f": /etc/environment sets PATH to `{tool.path}`, without the system's folders"
        edit = f"s|^((export )?PATH=[^/$]?)|\\1{SYSTEM_PATH}:|"
        command = f"sudo sed -i.bak -E '{edit}' /etc/environment   # on {host}"
    else:
        # Damage that keeps the server from starting breaks its tools too.
        return Finding(wrong, tuple(tool.lines), subject=tool.command, unless=(tool.service,))
    return Finding(wrong, tuple(tool.lines), subject=tool.command, command=command, own=True)
