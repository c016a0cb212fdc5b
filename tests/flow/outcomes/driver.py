"""Runs the tasks of endings.py through one worker with the stack's modules, and prints the record as JSON.

Arguments: the folder of the collection's plugins, that of the stack's modules, and the pool, or `spawn` for
prefork as on macOS. It starts a Redis of its own.
"""

import dataclasses
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PASSWORD = "redis-password-1"
AS_ON_A_MAC = Path(__file__).parents[2] / "macos/standins/sitecustomize.py"


def wait(condition, what):
    from tests.support.wait import wait_until

    wait_until(condition, 60, what)


def send(pool):
    """Returns how many tasks will end."""
    import endings

    endings.add.apply_async((0, 0), expires=-1, headers={"rabbitry_entry": "expired"})
    for number in range(20):
        endings.add.delay(number, 1)
    endings.app.send_task("rabbitry.probe.add", (2, 3))
    for _ in range(3):
        endings.misspelt.apply_async(("an-argument",), headers={"rabbitry_entry": "nightly"})
    endings.flaky.apply_async(headers={"rabbitry_entry": "flaky"})
    endings.rejects.delay()
    endings.app.send_task("gone", headers={"rabbitry_entry": "gone"})
    # As a sender without the stack's loader.
    plain = "Celery().send_task('endings.add', (1, 1))"
    without = {name: value for name, value in os.environ.items() if name != "CELERY_LOADER"}
    subprocess.run([sys.executable, "-c", f"from celery import Celery; {plain}"], env=without, check=True)
    lost = [endings.endless] * (pool in ("prefork", "spawn", "gevent"))
    lost += [endings.dies] * (pool in ("prefork", "spawn"))
    for task in lost:
        task.apply_async(headers={"rabbitry_entry": task.name})
    return 27 + len(lost)


def main(plugins, lib, pool):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    folder, here = Path(tempfile.mkdtemp()), str(Path(__file__).parent)
    (folder / "sitecustomize.py").write_text(AS_ON_A_MAC.read_text() * (pool == "spawn"))
    os.environ |= {
        "CELERY_BROKER_URL": f"redis://:{PASSWORD}@127.0.0.1:{port}/15",
        "CELERY_RESULT_BACKEND": f"redis://:{PASSWORD}@127.0.0.1:{port}/0",
        "CELERY_LOADER": "rabbitry_loader:Loader",
        "PYTHONPATH": f"{lib}:{here}:{folder}",
        "PYTHONDONTWRITEBYTECODE": "1",
        "RABBITRY_READY_FILE": str(folder / "ready"),
        "RABBITRY_DEFAULTS": "celery",
        "SHOP_DATABASE": "postgresql://shop:database-password@db1/shop",
        "SHOP_TOKEN": "a-long-value-1234",
    }
    sys.dont_write_bytecode = True
    sys.path += [lib, str(Path(plugins).parent)]
    import endings
    import redis

    from plugins.module_utils.outcomes import record
    from plugins.module_utils.redis import client

    options = ["--bind", "127.0.0.1", "--port", str(port), "--requirepass", PASSWORD, "--save", ""]
    server = subprocess.Popen(["redis-server", *options], stdout=sys.stderr, cwd=folder)
    words = ["-A", "endings", "worker", "-I", "rabbitry_probe", "-c2", "--without-mingle", "--without-gossip"]
    words += ["-P", pool.replace("spawn", "prefork"), "--max-tasks-per-child=15"]
    worker = subprocess.Popen([Path(sys.executable).with_name("celery"), *words], stdout=sys.stderr)
    try:
        session = client.wait("127.0.0.1", port, PASSWORD, 30)
        wait((folder / "ready").exists, "the worker is ready")
        expected = send(pool)
        wait(lambda: sum(one.counts.ended for one in record.totals(session)) >= expected, "all have ended")
        endings.later.apply_async(countdown=5)
        wait(lambda: any(one.task == "endings.later" for one in record.totals(session)), "its time has come")
        # Redis refuses the record, and tasks go on. What they have done is written when the worker stops.
        session.call("ACL", "SETUSER", "default", "-hincrby")
        endings.add.delay(1, 1)
        wait(lambda: session.call("ACL", "LOG"), "a write is refused")
        assert endings.app.send_task("rabbitry.probe.add", (2, 3)).get(60) == 5
        session.call("ACL", "SETUSER", "default", "+hincrby")
        worker.terminate()
        worker.wait(60)
        raw = redis.Redis(port=port, password=PASSWORD)
        keys = raw.keys("rabbitry:outcomes:*")
        found = record.read(session, 0, time.time())
        everything = [raw.hgetall(key) for key in keys if raw.type(key) == b"hash"]
        facts = {"text": repr(everything), "lasting": [key.decode() for key in keys if raw.ttl(key) < 0]}
        print(json.dumps({"record": dataclasses.asdict(found), **facts}))
    finally:
        worker.kill()
        server.kill()


if __name__ == "__main__":
    main(*sys.argv[1:])
