"""Draws charts as SVG. Places are in percent, so that a chart has any width and its text one size."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from rabbitry.status.markup import escape

MINUTE, HOUR, DAY = 60, 3600, 86400
# The shortest axis of time, and the seconds that may be between its labels.
SHORTEST = 10 * MINUTE
TICKS = (
    2 * MINUTE,
    5 * MINUTE,
    10 * MINUTE,
    15 * MINUTE,
    30 * MINUTE,
    HOUR,
    2 * HOUR,
    3 * HOUR,
    6 * HOUR,
    DAY,
)
MOST_TICKS = 5
# The percent of the width that the label of a mark needs.
LABEL = 16
STRETCHED = 'viewBox="0 0 100 100" preserveAspectRatio="none"'


@dataclass(frozen=True)
class Point:
    """The values of a chart's series for some `seconds` from `start`; `text` is shown under the pointer."""

    start: int
    seconds: int
    values: tuple[float, ...]
    text: str = ""


@dataclass(frozen=True)
class Mark:
    """A deployment, drawn as a vertical line in a chart."""

    time: float
    label: str
    text: str
    is_failed: bool = False


@dataclass(frozen=True)
class Axis:
    """A chart's time axis, from `begin` to `end` in seconds since 1970."""

    begin: float
    end: float

    @classmethod
    def of(cls, points: Sequence[Point], now: float) -> Axis:
        """Return the time axis that reaches from the first of `points` until `now`."""
        end = max([now, *(point.start + min(point.seconds, HOUR) for point in points)])
        return cls(min([end - SHORTEST, *(point.start for point in points)]), end)

    def place(self, moment: float) -> float:
        return 100 * (min(max(moment, self.begin), self.end) - self.begin) / (self.end - self.begin)

    def ticks(self) -> range:
        step = next((tick for tick in TICKS if (self.end - self.begin) / tick <= MOST_TICKS), TICKS[-1])
        return range(math.ceil(self.begin / step) * step, int(self.end) + 1, step)


def top_of(value: float) -> float:
    """Return the top of a value axis that has room for `value`; both it and its half are round numbers."""
    power = 10.0 ** math.floor(math.log10(value)) if value > 0 else 1.0
    # Half a task would be no label.
    factors = (1, 2, 4, 6, 8, 10) if power == 1 else (1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10)
    return next(power * factor for factor in factors if power * factor >= value)


@dataclass(frozen=True)
class Chart:
    """Draws points over time as SVG. `series` are the style sheet's classes for the points' values; `label`
    is for screen readers.
    """

    label: str
    points: Sequence[Point]
    series: tuple[str, ...]
    axis: Axis
    marks: Sequence[Mark] = ()
    unit: Callable[[float], str] = "{:,.0f}".format
    least: float = 2.0
    """The lowest end of the axis of values."""

    def bars(self) -> str:
        """Return the SVG of a bar chart, with the series stacked."""
        top = self._top()
        return self._framed("".join(self._bars(top)), top)

    def area(self) -> str:
        """Return the SVG of a step chart of the first series, with gaps where points are missing."""
        top = self._top()
        return self._framed(self._steps(top) + "".join(self._pointed()), top)

    def small(self) -> str:
        """Return the SVG of a small bar chart without axes, for a row of a table."""
        top = max((sum(point.values) for point in self.points), default=0) or 1
        paths = "".join(
            f'<path class="{name}" d="{"".join(self._boxes(number, top))}"/>'
            for number, name in enumerate(self.series)
        )
        return f'<svg class="small" {STRETCHED} role="img" aria-label="{escape(self.label)}">{paths}</svg>'

    def _top(self) -> float:
        return top_of(max([self.least, *(sum(point.values) for point in self.points)]))

    def _box(self, point: Point, number: int, top: float) -> tuple[float, float, float, float]:
        """Return (left, upper edge, width, height) of the segment for the series `number` in a point's bar,
        on an axis up to `top`. Even the smallest value stays visible.
        """
        left, right = self.axis.place(point.start), self.axis.place(point.start + point.seconds)
        heights = [max(2.0, 100 * value / top) if value else 0.0 for value in point.values[: number + 1]]
        return left + 0.1 * (right - left), 100 - sum(heights), 0.8 * (right - left), heights[-1]

    def _boxes(self, number: int, top: float) -> Iterator[str]:
        for point in (one for one in self.points if one.values[number]):
            left, upper, width, height = self._box(point, number, top)
            yield f"M{left:.1f} {upper:.0f}h{width:.1f}v{height:.0f}h-{width:.1f}z"

    def _bars(self, top: float) -> Iterator[str]:
        for point in self.points:
            yield f"<g><title>{escape(point.text)}</title>"
            for number, name in enumerate(self.series):
                if point.values[number]:
                    x, y, width, height = (f"{percent:.2f}%" for percent in self._box(point, number, top))
                    yield f'<rect class="{name}" x="{x}" y="{y}" width="{width}" height="{height}" rx="1"/>'
            yield "</g>"

    def _steps(self, top: float) -> str:
        lines: list[str] = []
        end = -math.inf
        for point in self.points:
            # One missing point is no interruption: looks are never exactly as long apart as they should.
            if point.start - end > point.seconds:
                lines.append(f"M{self.axis.place(point.start):.2f} 100")
            end = point.start + point.seconds
            lines[-1] += f"V{100 - 100 * point.values[0] / top:.1f}H{self.axis.place(end):.2f}"
        paths = "".join(f'<path class="area {self.series[0]}" d="{line}V100"/>' for line in lines)
        return f"<svg {STRETCHED}>{paths}</svg>"

    def _pointed(self) -> Iterator[str]:
        for point in (one for one in self.points if one.text):
            left, right = self.axis.place(point.start), self.axis.place(point.start + point.seconds)
            size = f'x="{left:.2f}%" width="{right - left:.2f}%" height="100%"'
            yield f'<rect class="pointed" {size}><title>{escape(point.text)}</title></rect>'

    def _framed(self, drawing: str, top: float) -> str:
        values = "".join(
            f'<line class="grid" x2="100%" y1="{y}%" y2="{y}%"/>'
            f'<text class="value" x="-8" y="{y}%">{escape(self.unit(value)) if value else 0}</text>'
            for y, value in ((0, top), (50, top / 2), (100, 0))
        )
        times = "".join(
            f'<text class="time" x="{self.axis.place(tick):.2f}%" y="100%" dy="17">{clock(tick)}</text>'
            for tick in self.axis.ticks()
        )
        content = f"{values}{times}{drawing}{''.join(self._marks())}"
        return f'<div class="chart"><svg role="img" aria-label="{escape(self.label)}">{content}</svg></div>'

    def _marks(self) -> Iterator[str]:
        """Yield the SVG of the deployment marks. Where two labels would overlap, only the newer one
        is drawn.
        """
        labelled = math.inf
        for mark in sorted(self.marks, key=lambda one: -one.time):
            if not self.axis.begin <= mark.time <= self.axis.end:
                continue
            place = self.axis.place(mark.time)
            x, label = f"{place:.2f}%", ""
            if mark.label and labelled - place >= LABEL:
                anchor = "end" if place > 92 else "start" if place < 4 else "middle"
                label = f'<text x="{x}" y="-11" text-anchor="{anchor}">{escape(mark.label)}</text>'
                labelled = place
            yield (
                f'<g class="mark{" taken-back" if mark.is_failed else ""}"><title>{escape(mark.text)}</title>'
                f'<line x1="{x}" x2="{x}" y1="-3" y2="100%"/><circle cx="{x}" cy="-3" r="3"/>{label}</g>'
            )


def clock(seconds: float) -> str:
    return time.strftime("%H:%M", time.gmtime(seconds))
