"""`env` and `dev` on a Mac, where launchd's agents rest and the pool's children are spawned."""

from __future__ import annotations

import json

import pytest

from tests.macos.mac import CLONE, HOME, Mac
from tests.support.terminal import Shell
from tests.support.wait import wait_until

TASKS = (
    'from celery import Celery\n\napp = Celery("tasks")\n\n\n@app.task\ndef add(x, y):\n    return x + y\n'
)
RESULT = "celery.Celery().send_task('tasks.add', (2, 3)).get(120)"
SEND = f".venv/bin/python -c \"import celery; print('got', {RESULT})\""
WORKER, READY, UP = "rabbitry.stack-worker-default", r"worker +\| .* ready\.", 900


@pytest.mark.hosts
@pytest.mark.long
def test_up_watch_leads_to_dev_and_the_agents_are_back_after_kill_9(mac: Mac) -> None:
    mac.host.write(f"{HOME}/mine/tasks.py", TASKS)
    decisions = {"stack_app_source": "~/mine", "stack_app_module": "tasks"}
    mac.host.write(f"{CLONE}/inventory/group_vars/local.yml", json.dumps(decisions))
    mac.host.run(["chown", "-R", "dev:dev", f"{HOME}/mine"])
    with Shell.of(mac.host, "dev") as first, Shell.of(mac.host, "dev") as second:
        for shell in (first, second):
            shell.type(f"export PATH={mac.environment['PATH']}; cd ~/rabbitry")
        dev = first.begin("./inv up --watch")
        dev.shows(READY, seconds=UP)
        assert mac.pid(WORKER) == "" and " resting " in second.type("./inv status").text
        second.type("sed -i 's/    return x + y/    breakpoint()\\n    return x * y/' ~/mine/tasks.py")
        dev.shows("restarting", READY)
        assert "got 6" in second.type(f'eval "$(./inv env)"; {SEND}').text
        dev.shows("breakpoint at .* is skipped")
        dev.press("\x03")
        assert dev.ends() == 0 and mac.pid(WORKER), dev.text

        dev = first.begin("./inv dev --debug")
        dev.shows(READY)
        sending = second.begin(SEND)
        dev.shows(r"\(Pdb\) ")
        dev.press("x = 10\nc\n")
        assert sending.ends() == 0 and "got 30" in sending.text
        second.type("kill -9 $(cat .state/local/dev-app.lock)")
        wait_until(lambda: mac.pid(WORKER), 120, "the worker is back")
        assert "got 5" in second.type(SEND).text
        wait_until(lambda: "resting" not in second.type("./inv status").text, 120, "no fault", every=3)
