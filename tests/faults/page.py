"""The result page of the fault tests: figures, a table, and the timeline of each fault."""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

from rabbitry.stack.environment import ROOT
from tests.faults.figures import HEADS, Fault, Figures, Ledger, figures
from tests.faults.plot import plot

REPORT = ROOT / ".state" / "faults" / "report.html"
STYLE = """
:root { color-scheme: light dark; --ink: #1d2430; --quiet: #626b79; --paper: #fbfbfa; --line: #dfe2e6;
  --done: #3b8f7e; --sent: #b9690b; --bad: #b3261e; --good: #1f7a5a; }
@media (prefers-color-scheme: dark) { :root { --ink: #e6e8eb; --quiet: #a0a9b6; --paper: #14171c;
  --line: #2c323b; --done: #3f9f8b; --sent: #f0b35f; --bad: #ff8a80; --good: #6fd3a8; } }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--paper); margin: 2.5rem auto;
  max-width: 62rem; padding: 0 1.25rem; font-variant-numeric: tabular-nums; }
h1 { font-size: 1.5rem; margin: 0 0 .25rem; } h2 { font-size: 1.1rem; margin: 2.5rem 0 0; }
p { margin: .2rem 0 .5rem; color: var(--quiet); } b { color: var(--ink); font-weight: 600; }
.sum { display: flex; flex-wrap: wrap; gap: 1.25rem 2.5rem; margin: 1.5rem 0; }
.sum div { font-size: 2rem; line-height: 1.15; }
.sum span { display: block; font-size: .85rem; color: var(--quiet); }
.scroll { overflow-x: auto; } table { border-collapse: collapse; width: 100%; }
th, td { padding: .3rem .6rem; border-bottom: 1px solid var(--line); text-align: right; white-space: nowrap; }
th { font-weight: 500; color: var(--quiet); font-size: .85rem; }
th:first-child, td:first-child { text-align: left; }
td i { display: inline-block; height: .6rem; margin-right: .5rem; background: var(--bad); opacity: .55; }
a { color: inherit; } .bad, .bad b { color: var(--bad); font-weight: 600; } .good { color: var(--good); }
.key { font-size: .85rem; }
.key i { display: inline-block; width: .8rem; height: .6rem; margin: 0 .35rem 0 1rem; }
svg { width: 100%; height: auto; display: block; } svg text { fill: var(--quiet); font-size: 11.5px; }
.done { fill: var(--done); } .sent { fill: none; stroke: var(--sent); stroke-width: 1.8; }
.grid { stroke: var(--line); } .span { fill: var(--bad); opacity: .13; } .gap { fill: var(--bad); }
.fault { stroke: var(--bad); stroke-width: 1.5; } .healed { stroke: var(--good); stroke-width: 1.5; }
svg .of-fault { fill: var(--bad); } svg .of-healed { fill: var(--good); }
"""
KEY = """<p class="key">A second each: <i style="background: var(--done)"></i>tasks that ended
<i style="background: var(--sent); height: 2px; vertical-align: middle"></i>tasks that a broker confirmed
<i style="background: var(--bad); opacity: .3"></i>while the fault lasted
<i style="background: var(--bad); height: 4px"></i>no task ended for a second or more</p>"""
# Of the bar of the longest gap, in the table.
WIDEST = 5.0


def page(ledger: Ledger, faults: Sequence[Fault], subtitle: str) -> str:
    """Return an HTML document that needs nothing else; `subtitle` says where and when it was measured."""
    rows = [(fault, figures(ledger, fault)) for fault in faults]
    return (
        '<!doctype html>\n<html lang="en"><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width, initial-scale=1">'
        f"<title>Faults</title><style>{STYLE}</style>\n<h1>What becomes of the tasks when things break</h1>"
        f"<p>{escape(subtitle)}</p>\n{_summary(ledger, rows)}\n{_table(rows)}\n{KEY}\n"
        + "\n".join(_section(place, ledger, fault, each) for place, (fault, each) in enumerate(rows))
        + "\n</html>\n"
    )


def _summary(ledger: Ledger, rows: Sequence[tuple[Fault, Figures]]) -> str:
    """Return the figures of the whole run; those that must be 0 are green or red."""
    numbers = (
        (f"{len(ledger.confirmed):,}", "tasks confirmed", None),
        (f"{len(ledger.lost()):,}", "lost", len(ledger.lost())),
        (f"{len(ledger.repeated()):,}", "run twice", None),
        (f"{len(ledger.wrong_in_effect()):,}", "with no effect, or two", len(ledger.wrong_in_effect())),
        (f"{max((each.gap for _, each in rows), default=0):.1f} s", "longest gap", None),
    )
    return '<div class="sum">{}</div>'.format(
        "".join(f'<div class="{_kind(bad)}">{text}<span>{word}</span></div>' for text, word, bad in numbers)
    )


def _kind(bad: int | None) -> str:
    return "" if bad is None else "bad" if bad else "good"


def _table(rows: Sequence[tuple[Fault, Figures]]) -> str:
    longest = max((each.gap for _, each in rows), default=1)
    lines = []
    for place, (fault, each) in enumerate(rows):
        confirmed, lost, repeated, gap, *others = each.cells()
        lines.append(
            f'<tr><td class="{"bad" if fault.problem else ""}"><a href="#f{place}">{escape(fault.name)}</a>'
            f'<td>{confirmed}<td class="{_kind(each.lost)}">{lost}<td>{repeated}'
            f'<td><i style="width: {each.gap / longest * WIDEST:.2f}rem"></i>{gap}<td>{"<td>".join(others)}'
        )
    head = "".join(f"<th>{word}" for word in HEADS)
    return f'<div class="scroll"><table><tr>{head}{"".join(lines)}</table></div>'


def _section(place: int, ledger: Ledger, fault: Fault, each: Figures) -> str:
    words = f"longest gap <b>{each.gap:.1f} s</b>, lost <b>{each.lost}</b>, run twice <b>{each.repeated}</b>"
    problem = f'<p class="bad">{escape(fault.problem)}</p>' if fault.problem else ""
    return f'<h2 id="f{place}">{escape(fault.name)}</h2>{problem}<p>{words}</p>{plot(ledger, fault)}'
