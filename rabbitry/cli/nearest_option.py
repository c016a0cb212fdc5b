"""Replaces an unknown option by the one that does what it does in other tools, or is spelt nearly so."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Sequence

from ansible_collections.rabbitry.stack.plugins.module_utils.messages import slips

from rabbitry.stack.traits import declared

# Each line has the names for one purpose; the first one that a command has is the answer.
# A name with `=` has a value that ours does not take.
SAME_PURPOSE = (
    "check plan dry-run dryrun noop no-act simulate pretend preview what-if diff",
    "lines tail last max-count number count",
    "follow watch reload autoreload",
    "json format= output= o= porcelain",
    "verbose v loglevel= log-level=",
    "yes assume-yes auto-approve no-input noinput non-interactive no-confirm",
    "limit host hosts hostname node",
    "env environment stage destination",
    "app application project",
    "to file output out dest revision release",
    "no-wait detach background async",
    "countdown delay",
    "drain graceful timeout wait",
    "delete-data purge volumes",
)
# Options that delete or stop something, which no slip is corrected to.
DELETING = ("delete-data", "drop", "empty", "forget", "overwrite", "remove", "replace", "revoke", "terminate")


def corrected(typed: Sequence[str], unknown: str, options: Collection[str]) -> str:
    """The `typed` command with the nearest of its `options` in place of `unknown`; "" if none is near.

    If that line could stop or delete something, the command's help names the option instead.
    """
    name, own = unknown.lstrip("-"), [option[2:] for option in options if option.startswith("--")]
    purposes = [names for names in map(str.split, SAME_PURPOSE) if {name, f"{name}="} & {*names}]
    # Spelling decides only for a name that is not known: `--tail` is no slip for `--all`.
    near = [(other, f"{name}=" in names) for names in purposes for other in names]
    # A single letter is too short to be a slip.
    slipped = [other for other in own if name[1:] and slips.is_slip(name, other) and other not in DELETING]
    near = near or [(other, False) for other in slipped]
    for at, word in enumerate(typed):
        option, sign, value = word.partition("=")
        for other, drops_value in near if option == unknown else ():
            if other in own:
                rest = typed[at + (2 if drops_value and not sign else 1) :]
                new = f"--{other}" if drops_value else f"--{other}{sign}{value}"
                line = [*typed[:at], new, *rest]
                names = {word.partition("=")[0].removeprefix("--") for word in line}
                may_harm = declared(typed[0]).may_stop_or_delete or not names.isdisjoint(DELETING)
                if may_harm and other not in ("check", "plan"):
                    return f"./inv {typed[0]} --help   # it has --{other}"
                return shlex.join(["./inv", *line])
    return ""
