"""A sample a minute for a day, in a file that a new process goes on with."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.watch.samples import Samples, history, read

from tests.unit.shared.evidence.quick import NOW, broker, look
from tests.unit.shared.stack.stack_document import stack


def test_a_day_is_kept_and_shown_in_steps_of_five_minutes(tmp_path: Path) -> None:
    file = tmp_path / "queues.jsonl"
    for hours in (0, 13, 26):
        samples = Samples(file)
        for second in range(hours * 3600, hours * 3600 + 1200, 15):
            busy = 600 <= second % 3600 < 660
            samples.take(look(second, answer=broker(ready=7 * busy, consumers=1 - busy)), stack())
    times = [time for time, _ in read(file)]
    assert len(times) == 2 * 20 and times[0] == NOW + 13 * 3600
    found = history(file)
    assert set(found) == {"app/default", "app/math"}, (
        "ticks and dead letters are no queues of the application"
    )
    assert [one[1:] for one in found["app/default"]] == [(0, 1), (0, 1), (7, 0), (0, 1)] * 2


def test_only_the_host_that_speaks_for_all_writes(tmp_path: Path) -> None:
    Samples(tmp_path / "x").take(look(host="web1"), stack())
    assert not (tmp_path / "x").exists() and history(tmp_path / "x") == {}


def test_a_line_that_a_full_disk_cut_off_is_left_out(tmp_path: Path) -> None:
    file = tmp_path / "queues.jsonl"
    Samples(file).take(look(), stack())
    file.write_text(file.read_text() + '[1800000060,{"app/de\n[1]\n{}\n')
    Samples(file).take(look(120), stack())
    assert [time for time, _ in read(file)] == [NOW, NOW + 120]
