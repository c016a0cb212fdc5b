"""Answers one request of `call` in the developer's environment, where no worker of `dev` does.

Its argument is the application's module, and the first line of its input the request. The developer's own
worker records nothing, so this program gets the task's end from the application's result backend. It ends
with its input.
"""

from __future__ import annotations

import json
import os
import sys
from threading import Thread

import rabbitry_call
from celery.app.utils import find_app
from celery.backends.base import DisabledBackend


def end_with_input() -> None:
    os.read(0, 1)
    os._exit(0)


def main(module: str) -> None:
    request = json.loads(sys.stdin.readline())
    Thread(target=end_with_input, daemon=True).start()
    app = find_app(module)
    app.loader.import_default_modules()
    app.finalize()
    answer = rabbitry_call.answer(app, request)
    if "id" in answer:
        is_ignored = getattr(app.tasks.get(request["task"]), "ignore_result", False)
        answer["has_result"] = not (is_ignored or isinstance(app.backend, DisabledBackend))
    sys.stdout.write(f"\n{rabbitry_call.ANSWER}{json.dumps(answer)}\n")
    sys.stdout.flush()
    if answer.get("has_result"):
        result = app.AsyncResult(answer["id"])
        value = result.get(propagate=False, interval=0.05)
        if result.successful():
            facts = rabbitry_call.as_json(value)
        else:
            facts = {"error": rabbitry_call.one_line(value), "traceback": result.traceback or ""}
        rabbitry_call.note(app, answer["id"], result.state, **facts)


if __name__ == "__main__":
    main(sys.argv[1])
