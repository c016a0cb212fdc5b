"""Both sides of `call` in one process, and beat's record of its schedule with the reader."""

import importlib
import json
import sys
import time
from datetime import UTC, datetime, timedelta
from threading import Event, Lock
from types import SimpleNamespace
from zoneinfo import ZoneInfo

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.redis import schedule as record
from celery import Celery, schedules, signals
from celery.beat import SchedulingError
from kombu.transport import memory

from rabbitry.call import application, ending
from rabbitry.call.application import Application, Request, WrongArguments
from rabbitry.dev_shared.dev_state import DevState
from rabbitry.errors import StackError
from rabbitry.messages import called, results
from rabbitry.messages.search import Search
from rabbitry.stack.environment import Environment
from tests.support.celery_faults.library import LIB
from tests.unit.shared.stack.stack_document import stack


class Redis:
    """The commands of redis-py that both sides use."""

    def __init__(self):
        self.keys, self.lock, self.pushed = {}, Lock(), Event()

    def pipeline(self):
        return self

    def execute(self):
        pass

    def expire(self, key, seconds):
        return self

    def set(self, key, value, ex=None):
        self.keys[key] = value

    def get(self, key):
        return self.keys.get(key)

    def exists(self, key):
        return key in self.keys

    def delete(self, key):
        with self.lock:
            return self.keys.pop(key, None) is not None

    def hset(self, key, field, value):
        self.keys.setdefault(key, {})[field] = value
        return self

    def hmget(self, key, fields):
        return [self.keys.get(key, {}).get(field) for field in fields]

    def rpush(self, key, value):
        self.keys[key] = value
        self.pushed.set()
        return self

    def blpop(self, keys, timeout):
        self.pushed.wait(0.01)
        return (keys[0], self.keys.pop(keys[0])) if keys[0] in self.keys else None


@pytest.fixture
def redis():
    return Redis()


@pytest.fixture
def lib(monkeypatch, redis):
    monkeypatch.syspath_prepend(str(LIB))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    found = {name: importlib.import_module(f"rabbitry_{name}") for name in ("call", "entries", "beat")}
    monkeypatch.setattr(found["call"], "client", lambda app: redis)
    return SimpleNamespace(**found)


@pytest.fixture
def app():
    """An application without a result backend; `app.sent` has the headers of what it has sent."""
    app = Celery("shop", broker="memory://", set_as_current=False)
    app.conf.update(timezone="Europe/Berlin", task_routes={"shop.divide": {"queue": "math"}})
    app.sent = []

    @app.task(name="shop.divide", shared=False, ignore_result=True)
    def divide(x, y: float = 1, *, api_key="s3cret"):
        return x / y

    def note(headers, body, **_):
        app.sent.append({**headers, "args": body[0]})

    signals.after_task_publish.connect(note)
    yield app
    signals.after_task_publish.disconnect(note)
    memory.Channel.queues.clear()


@pytest.fixture
def shop(lib, app, redis, monkeypatch, tmp_path):
    """The application as `call` sees it; three workers get each command."""

    def tell(clients, command, arguments):
        for _ in range(3):
            getattr(lib.call, command)(SimpleNamespace(app=app), **arguments)

    monkeypatch.setattr(application.workers, "tell", tell)
    clients = SimpleNamespace(stack=stack(), records=redis, check_alarms=lambda: None)
    return Application(Environment("local", tmp_path / "local.yml", tmp_path), clients)


def run(app, sent):
    app.tasks[sent.task].apply(app.sent[-1]["args"], task_id=sent.id)


class TestCall:
    def test_signatures_have_no_secret(self, shop):
        assert [one.name + one.signature for one in shop.listing.own if one.name.startswith("shop.")] == [
            "shop.divide(x, y: float = 1, *, api_key=...)"
        ]

    def test_one_worker_sends_by_the_route_and_the_value_is_printed(self, shop, app, capsys):
        sent = shop.send(Request(task="shop.divide", args=[5, 2]))
        assert (sent.queue, [one["id"] for one in app.sent]) == ("math", [sent.id])
        run(app, sent)
        assert (ending.finish(shop, sent, ending.Wish()), capsys.readouterr().out) == (0, "2.5\n")
        results.finished(shop.clients, search := Search(sent.id))
        assert [(one.task, one.state, one.value) for one in search.found()] == [
            ("shop.divide", "SUCCESS", 2.5)
        ]

    def test_a_failure_is_an_error_after_its_traceback(self, shop, app, capsys):
        run(app, sent := shop.send(Request(task="shop.divide", args=[5, 0])))
        with pytest.raises(StackError, match=r"`shop\.divide` failed.*: ZeroDivisionError") as raised:
            ending.finish(shop, sent, ending.Wish())
        assert raised.value.exit_code == 1 and "return x / y" in capsys.readouterr().err

    def test_a_failure_is_stored_without_secrets(self, shop, app, redis, monkeypatch):
        monkeypatch.setenv("DB_PWD", "hunter2-x")

        @app.task(name="shop.leak", shared=False, ignore_result=True)
        def leak(text):
            raise OSError(text)

        run(app, shop.send(Request(task="shop.leak", args=["no db://u:pa55@h with hunter2-x"])))
        stored = json.dumps(redis.keys)
        assert stored.count("OSError: no db://u:***@h with ***") == 2 and "pa55" not in stored

    def test_celerys_record_counts_where_no_worker_notes_the_end(self, shop, redis, monkeypatch):
        monkeypatch.setattr(ending, "NOTING", 0)
        sent = shop.send(Request(task="shop.divide", args=[5]))
        redis.set(results.PREFIX + sent.id, json.dumps({"status": "SUCCESS", "result": 5}))
        assert ending.wait(shop, sent, ending.Wish(), print)[0].value == 5

    def test_nobody_waits_for_a_queue_without_a_worker(self, shop, monkeypatch):
        monkeypatch.setattr(ending, "CONSUMERS", 0)
        monkeypatch.setattr(ending, "_is_unconsumed", lambda clients, queue: queue == "math")
        with pytest.raises(StackError, match="stays in queue math") as raised:
            ending.finish(shop, shop.send(Request(task="shop.divide", args=[5])), ending.Wish())
        assert raised.value.exit_code == 3

    @pytest.mark.parametrize(
        ("queues", "said"),
        [(["celery"], "stays in queue math"), (["math"], "not finished"), (None, "not finished")],
    )
    def test_under_dev_its_ready_workers_tell_that_a_queue_has_none(self, shop, monkeypatch, queues, said):
        sent, state = shop.send(Request(task="shop.divide", args=[5])), DevState("started", "", queues)
        monkeypatch.setattr(application.dev_lock, "holder", lambda environment, name: 4711)
        monkeypatch.setattr("rabbitry.dev_shared.dev_state.read", lambda environment, name: state)
        monkeypatch.setattr(ending, "CONSUMERS_OF_DEV", 0)
        monkeypatch.setattr(ending, "_is_unconsumed", lambda clients, queue: True)
        wish = ending.Wish(timeout=60 if queues == ["celery"] else 0.1)
        assert said in ending.wait(shop, sent, wish, print)[1].message

    def test_what_is_not_sent_leaves_no_record(self, shop, app, redis):
        with pytest.raises(WrongArguments, match=r"TypeError: divide.. missing 1 required"):
            shop.send(Request(task="shop.divide"))
        app.conf.task_always_eager = True
        with pytest.raises(StackError, match="task_always_eager"):
            shop.send(Request(task="shop.divide", args=[1]))
        assert (redis.keys, app.sent) == ({}, [])

    def test_a_worker_that_hears_too_late_sends_nothing(self, shop, lib, app, monkeypatch):
        heard = []
        monkeypatch.setattr(application, "TAKING", 0)
        monkeypatch.setattr(application, "REPEATING", 0)
        monkeypatch.setattr(application.workers, "tell", lambda clients, command, words: heard.append(words))
        monkeypatch.setattr(shop, "_ask_host", lambda text: lib.call.answer(app, json.loads(text)))
        shop.send(Request(task="shop.divide", args=[1]))
        lib.call._answer_once(app, **heard[0])
        assert len(app.sent) == 1

    def test_under_dev_its_worker_is_waited_for(self, shop, app, monkeypatch):
        tell, missed = application.workers.tell, [1, 2, 3]
        monkeypatch.setattr(application, "TAKING", 0)
        monkeypatch.setattr(application, "REPEATING", 0.01)
        monkeypatch.setattr(application.dev_lock, "holder", lambda environment, name: 4711)
        monkeypatch.setattr(application.workers, "tell", lambda *all: missed.pop() if missed else tell(*all))
        monkeypatch.delattr(Application, "_ask_host")
        shop.send(Request(task="shop.divide", args=[1]))
        assert (missed, len(app.sent)) == ([], 1)

    def test_other_tasks_leave_nothing(self, lib, app, redis):
        for identifier in ("any", f"not-called-{called.CALL_MARK}"):
            app.tasks["shop.divide"].apply([1], task_id=identifier)
        assert redis.keys == {}

    def test_an_entry_is_sent_with_its_arguments_and_stays_as_it_is(self, shop, app):
        entry = {"task": "shop.divide", "schedule": 60, "args": [8], "options": {"headers": {"a": 1}}}
        app.conf.beat_schedule = {"often": entry | {"enabled": True}}
        shop.send(Request(task="shop.divide", entry="often", scheduler="celery"))
        assert [(list(one["args"]), one["rabbitry_entry"], one["a"]) for one in app.sent] == [
            ([8], "often", 1)
        ]
        assert entry["options"] == {"headers": {"a": 1}}

    def test_values_that_json_cannot_hold(self, lib):
        assert lib.call.as_json([datetime(2030, 1, 2), {1}]) == {"value": ["2030-01-02T00:00:00", "{1}"]}
        assert lib.call.as_json({(1, 2): float("nan")}) == {"value": "{(1, 2): nan}"}
        assert lib.call.as_json("x" * 2**21)["is_cut"]

    @pytest.mark.parametrize("text", ["-1", "soon", "nan", "1e99"])
    def test_seconds_are_a_number(self, text):
        with pytest.raises(StackError, match="`--countdown` must be a number of seconds"):
            ending.seconds("countdown", text, "call")


class Workdays(schedules.schedule):
    def is_due(self, last_run_at):
        return schedules.schedstate(False, 500)


class TestSchedule:
    @pytest.fixture
    def beat(self, lib, app, tmp_path):
        def entry(when, *args):
            return {"task": "shop.divide", "schedule": when, "args": args}

        app.conf.beat_schedule = {
            "often": entry(300, "s3cret"),
            "weekly": entry(schedules.crontab(minute=[0, 30], hour=4, day_of_week="mon"), 1),
            "own": entry(Workdays(60), 1),
            "wrong": entry(90),
        }
        scheduler = lib.beat.scheduler(app, schedule_filename=str(tmp_path / "schedule"))
        yield scheduler
        scheduler.close()

    def read(self, beat, redis):
        beat.rabbitry_record.due = 0
        beat.rabbitry_record.write(beat)
        beat.rabbitry_record.writer.join()
        found = record.parse_schedule(redis.get(record.SCHEDULE))
        return found, {one.name: one for one in found.entries}

    def test_beat_writes_its_entries_without_arguments(self, beat, redis):
        beat.tick()
        beat.rabbitry_record.writer.join()
        assert "often" in redis.get(record.SCHEDULE) and "s3cret" not in redis.get(record.SCHEDULE)
        found, entries = self.read(beat, redis)
        assert (found.scheduler, found.timezone) == ("celery", "Europe/Berlin")
        often, weekly = entries["often"], entries["weekly"]
        assert (often.schedule, often.last_run, weekly.schedule) == (
            "every 5 min",
            None,
            "cron 0,30 4 * * mon",
        )
        assert often.next_run == pytest.approx(beat.schedule["often"].last_run_at.timestamp() + 300, abs=5)
        assert f"{datetime.fromtimestamp(weekly.next_run, ZoneInfo(weekly.timezone)):%a %H}" == "Mon 04"

    def test_a_run_and_a_failure_to_send_are_noted(self, beat, redis, app):
        beat.apply_async(beat.schedule["often"])
        with pytest.raises(SchedulingError):
            beat.apply_async(beat.schedule["wrong"])
        entries = self.read(beat, redis)[1]
        assert entries["often"].last_run == pytest.approx(time.time(), abs=60) and not entries["often"].error
        assert entries["wrong"].error.startswith("TypeError: divide() missing")
        assert [one["rabbitry_entry"] for one in app.sent] == ["often"]

    def test_an_entry_is_overdue_only_if_its_schedule_says_that_it_is_due(self, beat, redis):
        for entry in beat.schedule.values():
            entry.last_run_at = datetime.now(UTC) - timedelta(hours=1)
        found, entries = self.read(beat, redis)
        assert found.overdue(entries["often"], found.written) == pytest.approx(3300, abs=60)
        assert found.overdue(entries["own"], found.written) == 0
        # Beat may have sent it since it wrote the record.
        later = entries["own"].next_run + 100
        assert record.Schedule(**vars(found) | {"written": later - 90}).overdue(entries["own"], later) == 0
        assert found.is_stale(later) and found.overdue(entries["own"], later) == 100

    def test_a_redis_that_fails_is_logged_once_and_stops_nothing(self, beat, redis, caplog):
        redis.set = None
        for _ in range(2):
            beat.rabbitry_record.due = 0
            beat.tick()
            beat.rabbitry_record.writer.join()
        assert caplog.text.count("could not record beat's schedule") == 1

    @pytest.mark.parametrize("text", [None, "", "[]", '{"written": 1.0, "newer": true}'])
    def test_another_record_is_none(self, text):
        assert record.parse_schedule(text) is None


def hint_for_a_write(path, name="app", project=None):
    asked = SimpleNamespace(name=name, environment=SimpleNamespace(project=project))
    return ending._writable(f"PermissionError: [Errno 13] Permission denied: '{path}'", asked)


@pytest.mark.parametrize(
    ("path", "folder"),
    [
        ("pictures/small.png", "pictures"),
        ("./out/pdf/a.pdf", "out/pdf"),
        ("/opt/rabbitry/releases/3f0c/media/a.png", "media"),
        ("/opt/rabbitry/apps/shop/current/media/a.png", "media"),
        ("/srv/uploads/a.png", ""),
    ],
)
def test_a_write_to_the_release_gets_its_line(path, folder):
    hint = hint_for_a_write(path)
    assert f"`stack_app_writable: [{folder}]`" in hint if folder else not hint


def test_a_file_at_the_top_of_the_release_must_move_into_a_folder():
    assert hint_for_a_write("a.txt").startswith("move `a.txt` into a folder")


@pytest.mark.parametrize(
    ("name", "project", "variable"),
    [
        ("app", None, "stack_app_writable"),
        ("shop", None, "stack_apps (shop).writable"),
        ("shop", "a project", "stack_app_writable"),
    ],
)
def test_the_line_has_the_variable_in_which_this_application_is_set(name, project, variable):
    assert f"`{variable}: [media]`" in hint_for_a_write("media/a.png", name, project)
