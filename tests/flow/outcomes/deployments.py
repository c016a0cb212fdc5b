"""Deploys good and bad code under several kinds of traffic, and prints a line of JSON for each deployment.

It runs in a test host, in a clone of any release. Each argument is a cell of the table, as TRAFFIC:CODE.
"""

import json
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

SOURCE, CURRENT, HOLD = Path("/srv/shop"), Path("/opt/rabbitry/current"), Path("/srv/hold")
SETTINGS = {
    "stack_app_source": str(SOURCE),
    "stack_app_module": "shop",
    "stack_broker": "redis",
    "stack_flower_enabled": False,
    "stack_beat_enabled": False,
    "stack_longest_task": 60,
    "stack_workers": [{"name": "default", "concurrency": 2}],
    "stack_app_smoke_tasks": [{"name": "shop.check", "timeout": 10}],
}
SHOP = """
import os, threading
from celery import Celery

app = Celery("shop")
app.conf.accept_content = ["json"] if CODE == "discarding" else ["json", "pickle"]

def work(seconds):
    assert CODE != "failing"
    while CODE == "hanging" and os.path.exists("/srv/hold"):
        threading.Event().wait(0.5)
    assert CODE != "hanging"
    threading.Event().wait(seconds)

@app.task
def check():
    work(0)

@app.task(serializer="pickle")
def short():
    work(0.5)

@app.task(serializer="pickle")
def long():
    work(30)
"""
AN_HOUR_AGO = (
    "import rabbitry_call; c = rabbitry_call.client(shop.app); key, = c.keys('*outcomes:total');"
    " [c.hincrby(key, field, -3600) for field in c.hkeys(key) if field.endswith(b'last')]"
)
TRAFFIC = {"idle": ("short", 0), "backlog": ("short", 1200), "long": ("long", 30), "stopped": ("short", 20)}
# (whether the release stays, the exit code)
KEPT, BACK = (True, 0), (False, 1)
TABLE = {
    # Only the smoke task comes, and its serializer is still accepted.
    "idle": {"good": KEPT, "failing": BACK, "discarding": KEPT, "hanging": BACK},
    "backlog": {"good": KEPT, "failing": BACK, "discarding": BACK, "hanging": BACK},
    "long": {"good": KEPT, "failing": BACK, "discarding": BACK, "hanging": BACK},
    # The tasks have waited for a stopped worker, and none has run lately.
    "stopped": {"good": KEPT, "discarding": BACK},
}


def inv(*words):
    subprocess.run(["./inv", *words], check=True, stdout=sys.stderr, stdin=subprocess.DEVNULL)


def in_application(line):
    inv("run", "--", "python", "-c", f"import shop; {line}")


def write(code):
    text = f"CODE = {code!r}  # {time.time()}{SHOP}"
    (SOURCE / "shop.py").write_text(text)
    return text


def deploy(code, traffic):
    task, number = TRAFFIC[traffic]
    if traffic == "stopped":
        subprocess.run(["systemctl", "stop", "stack-worker-default"], check=True)
        in_application(AN_HOUR_AGO)
    in_application(f"[shop.{task}.delay() for _ in range({number})]")
    HOLD.touch()
    text, began, was_in_use = write(code), time.time(), False
    with tempfile.TemporaryFile("w+") as screen:
        process = subprocess.Popen(
            ["./inv", "deploy"], stdout=screen, stderr=screen, stdin=subprocess.DEVNULL
        )
        while process.returncode is None:
            with suppress(subprocess.TimeoutExpired):
                process.wait(0.5)
            is_in_use = (CURRENT / "shop.py").read_text() == text
            if was_in_use and not is_in_use:
                HOLD.unlink(missing_ok=True)  # the rollback would wait for the hanging tasks
            was_in_use |= is_in_use
        screen.seek(0)
        found = {"code": code, "traffic": traffic, "kept": is_in_use, "exit": process.returncode}
        print(
            json.dumps({**found, "seconds": round(time.time() - began), "screen": screen.read()}), flush=True
        )
    HOLD.unlink(missing_ok=True)
    # The next deployment begins with good code and an idle worker.
    subprocess.run(["systemctl", "kill", "--signal=KILL", "stack-worker-default"], check=False)
    in_application(
        "c = shop.app.connection().default_channel.client; c.delete('celery', 'unacked', 'unacked_index')"
    )
    subprocess.run(["systemctl", "kill", "--signal=KILL", "stack-worker-default"], check=False)
    subprocess.run(["systemctl", "restart", "stack-worker-default"], check=True)
    if is_in_use and code != "good":
        inv("rollback")


def main(*cells):
    SOURCE.mkdir(exist_ok=True)
    write("good")
    Path("inventory/group_vars/local.yml").write_text(json.dumps(SETTINGS))
    inv("up")
    in_application("[one.get() for one in [task.delay() for task in [shop.long] * 2 + [shop.short] * 40]]")
    for traffic, code in (cell.split(":") for cell in cells):
        deploy(code, traffic)


if __name__ == "__main__":
    main(*sys.argv[1:])
