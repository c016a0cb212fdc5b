"""An application with a task for each way in which Celery ends a message; as a program, their sender.

The sender prints its ledger, {task: {fate: messages}}. Way number N gets N % 3 + 1 messages.
"""

import json
import os
import signal
import sys
import threading
import uuid
from collections import Counter, defaultdict

from celery import Celery, Task
from celery.exceptions import Ignore, Reject

app = Celery("fates")
app.conf.update(worker_lost_wait=1, worker_deduplicate_successful_tasks=True, task_track_started=True)
app.conf.update(worker_log_format="%(message)s", worker_task_log_format="%(message)s")


def is_first(task):
    return not task.request.delivery_info.get("redelivered")


def throw(error):
    raise error


def die(_):
    os.kill(os.getpid(), signal.SIGKILL)


def hang(_):
    threading.Event().wait(60)


def succeed_and_requeue(task):
    task.backend.mark_as_done(task.request.id, 1)
    raise Reject(requeue=True)


def lose_backend(task):
    def refuse(*_):
        del task.backend.mark_as_done
        raise OSError("the result cannot be stored")

    task.backend.mark_as_done = refuse


class Swallowed(Task):
    def start_strategy(self, app, consumer, **options):
        """Celery's strategy, with a pool that drops each message in silence."""
        from celery.worker.state import task_ready

        usual = consumer.on_task_request
        consumer.on_task_request = lambda request: (request.acknowledge(), task_ready(request))
        try:
            return super().start_strategy(app, consumer, **options)
        finally:
            consumer.on_task_request = usual


LATE = {"acks_late": True}
# {task: (its fates, its function, its options)}, after app/trace.py and worker/request.py.
RUN = {
    "returns": ("succeeded", lambda _: 1, {}),
    "ignores": ("succeeded", lambda _: throw(Ignore()), {}),
    "replaces": ("succeeded", lambda task: task.replace(app.signature("rabbitry.probe.add", (1, 2))), {}),
    "raises": ("KeyError", lambda _: throw(KeyError()), {}),
    "throws": ("KeyError expected", lambda _: throw(KeyError()), {"throws": (LookupError,)}),
    "retries": ("retried succeeded", lambda task: task.request.retries or task.retry(countdown=0), {}),
    "gives_up": ("retried MaxRetriesExceededError", lambda task: task.retry(countdown=0), {"max_retries": 1}),
    "rejects": ("Reject", lambda _: throw(Reject()), LATE),
    "requeues": ("retried succeeded", lambda task: is_first(task) and throw(Reject(requeue=True)), LATE),
    "requeues_too_late": ("Reject", lambda _: throw(Reject(requeue=True)), {"acks_late": False}),
    "duplicate": ("retried discarded:Duplicate", succeed_and_requeue, LATE),
    "bad_result": ("EncodeError", lambda _: object(), {}),
    "no_backend": ("OSError", lose_backend, {}),
    "soft_limit": ("SoftTimeLimitExceeded", hang, {"soft_time_limit": 1}),
    "hard_limit": ("TimeLimitExceeded", hang, {"time_limit": 1}),
    "exits": ("WorkerLostError", lambda _: sys.exit(3), {}),
    "dies": ("WorkerLostError", die, {}),
    "dies_once": (
        "retried succeeded",
        lambda task: is_first(task) and die(task),
        {**LATE, "reject_on_worker_lost": True},
    ),
    "dies_retries": (
        "retried succeeded",
        lambda task: task.request.retries or die(task),
        {"retry_on_worker_lost": True, "default_retry_delay": 0},
    ),
    "swallowed": ("discarded:Unexplained", lambda _: 1, {"base": Swallowed}),
    "terminated": ("discarded:Revoked", hang, {}),
}
BODY = "[[], {}, {}]"
# {task: (its fate, the message's headers, its body, its type)}, after consumer.py and strategy.py.
RAW = {
    "expired": ("discarded:Expired", {"expires": "2001-01-01T00:00:00+00:00"}, BODY, "json"),
    "revoked": ("discarded:Revoked", {}, BODY, "json"),
    "stamped": ("discarded:Revoked", {"stamped_headers": ["lot"], "stamps": {"lot": "7"}}, BODY, "json"),
    "pickled": ("discarded:ContentDisallowed", {}, "N.", "x-python-serialize"),
    "garbled": ("discarded:DecodeError", {}, "[[", "json"),
    "not_zipped": ("discarded:error", {"compression": "application/x-gzip"}, BODY, "json"),
    "bad_eta": ("discarded:InvalidTaskError", {"eta": "soon"}, BODY, "json"),
    "far_eta": ("discarded:Unexplained", {"eta": "9999-12-31T23:59:59-12:00"}, BODY, "json"),
    "bad_kwargs": ("InvalidTaskError", {}, "[[], 7, {}]", "json"),
    "unknown": ("NotRegistered", {}, BODY, "json"),
    "(no task)": ("discarded:NotATask", None, "{}", "json"),
}
# {task: (its fate, the options of its sender)}
SENT = {
    "expires_held": ("discarded:Expired", {"countdown": 12, "expires": 10}),
    "same_id": ("succeeded", {"countdown": 1, "task_id": "always-the-same"}),
}


def register(name, function, options):
    @app.task(name=name, bind=True, **options)
    def run(task):
        return function(task)


for name, (_, function, options) in RUN.items():
    register(name, function, options)
for name in {*RAW, *SENT} - {"unknown", "(no task)"}:
    register(name, lambda _: 1, {})
register("hangs", hang, {})


def send(name, identifier):
    if name == "revoked":
        app.control.revoke(identifier, reply=True, limit=1, timeout=30)
    if name not in RAW:
        result = app.send_task(name, **{"task_id": identifier, **SENT.get(name, ("", {}))[1]})
        if name == "terminated":
            while not any(
                one["id"] == result.id
                for own in (app.control.inspect().active() or {}).values()
                for one in own
            ):
                pass
            result.revoke(terminate=True)
        return
    _, headers, body, kind = RAW[name]
    headers = {} if headers is None else {"task": name, "id": identifier, **headers}
    with app.producer_or_acquire() as producer:
        options = {"content_type": f"application/{kind}", "content_encoding": "binary", "headers": headers}
        producer.publish(body.encode(), exchange="", routing_key=app.conf.task_default_queue, **options)


if __name__ == "__main__":
    app.control.revoke_by_stamped_headers({"lot": "7"}, reply=True, limit=1, timeout=30)
    ledger = defaultdict(Counter)
    for number, (name, (fates, *_)) in enumerate({**SENT, **RAW, **RUN}.items(), 1):
        for _ in range(number % 3 + 1):
            send(name, str(uuid.uuid4()))
            ledger[name].update(fates.split())
    print(json.dumps(ledger))
