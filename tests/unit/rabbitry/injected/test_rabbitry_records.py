"""Records in files keep the promises that `call` needs of Redis."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from rabbitry.injected.rabbitry_records import Records


def test_one_of_many_workers_gets_the_ticket_and_its_answer_is_read_once(tmp_path: Path) -> None:
    records = Records(tmp_path)
    records.set("ticket", "", ex=60)
    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(lambda _: Records(tmp_path).delete("ticket"), range(8))) == 1
    records.pipeline().rpush("answer", "5").expire("answer", 60).execute()
    assert records.blpop(["answer"], 0) == ("answer", "5") and records.blpop(["answer"], 0) is None


def test_a_key_is_any_text_and_expires(tmp_path: Path) -> None:
    records = Records(tmp_path)
    records.hset("../call", "task", "add").hset("../call", "end", "5")
    assert records.hmget("../call", ["task", "retry", "end"]) == ["add", None, "5"]
    records.expire("../call", -1)
    assert not records.exists("../call")
    records.set("other", "")
    assert [path.name for path in tmp_path.glob("*.json")] == ["other.json"]
