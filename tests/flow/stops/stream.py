"""Keeps numbered tasks waiting for the stack's workers and for plain ones, while each is replaced thrice.

Arguments: the clone, and the pools. It runs as root in the application's environment, with the queues' type
in KIND, and prints {queue: [tasks sent, their numbers in the order of their beginning]} as JSON.
"""

import json
import os
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import shop
from wait import wait_until

BACKLOG, BETWEEN, SECONDS = 60, 8, 180
KINDS = (shop.ordinary, shop.own, shop.ordinary, shop.batched)
clone, *pools = sys.argv[1:]
sent = dict.fromkeys([*pools, *(f"plain-{pool}" for pool in pools)], 0)


def begun(name):
    return [*map(int, shop.place(name).read_text().split())] if shop.place(name).exists() else []


def feed():
    while not shop.place("enough").exists():
        for name, count in sent.items():
            for number in range(count, len(begun(name)) + BACKLOG):
                queue = name if name in pools else shop.plain_queue(name)
                KINDS[number % len(KINDS)].apply_async((name, number), queue=queue)
                sent[name] = number + 1
        threading.Event().wait(0.2)


def run(*words, **options):
    subprocess.run(words, check=True, stdout=sys.stderr, stdin=subprocess.DEVNULL, **options)


def inv(*words):
    run(
        "./inv",
        *words,
        cwd=clone,
        env={"PATH": os.defpath + ":/usr/sbin", "HOME": "/root", "LANG": "C.UTF-8"},
    )


def start_plain(name):
    unit = [
        f"--unit={name}",
        "--collect",
        "-pUser=celery",
        "-pKillMode=mixed",
        "-pWorkingDirectory=/srv/shop",
    ]
    variables = ["-ECELERY_BROKER_URL", "-ERABBITRY_DATA", "-EKIND", f"-EPLAIN={name}"]
    options = ["-c2", "-P", name.removeprefix("plain-"), "-n", f"{name}@%h", "--without-mingle"]
    run("systemd-run", *unit, *variables, sys.executable, "-Bm", "celery", "-A", "shop", "worker", *options)


def restart_unit(name):
    """Right after a batch: Celery runs one twice that is on its way to a process when the worker stops."""
    count = len(begun(f"{name}.batches"))
    wait_until(lambda: len(begun(f"{name}.batches")) > count, SECONDS, f"a batch of {name}", every=0.01)
    run("systemctl", "restart", f"stack-worker-{name}" if name in pools else name)


def deploy():
    with Path("/srv/shop/shop.py").open("a") as code:
        code.write("VERSION += 1\n")
    inv("deploy")


def let_all_work():
    goals = {name: len(begun(name)) + BETWEEN for name in sent}
    wait_until(lambda: all(len(begun(name)) >= goal for name, goal in goals.items()), SECONDS, "all work")


def replace_workers(threads):
    plain = [name for name in sent if name not in pools]
    for name in plain:
        start_plain(name)
    for ours in (lambda: [*map(restart_unit, pools)], lambda: inv("restart", "worker"), deploy):
        let_all_work()
        theirs = threads.map(restart_unit, plain)
        ours()
        list(theirs)
    let_all_work()


def main():
    for name in ("enough", "accepted", *sent):
        shop.place(name).unlink(missing_ok=True)
    with ThreadPoolExecutor(len(sent) + 1) as threads:
        feeding = threads.submit(feed)
        try:
            replace_workers(threads)
        finally:
            shop.place("enough").touch()
            feeding.result()
    try:
        wait_until(lambda: all(len({*begun(name)}) == sent[name] for name in sent), 30, "all have begun")
    except AssertionError as error:  # what is lost shows in the result
        print(error, file=sys.stderr)
    run("systemctl", "stop", *(name for name in sent if name not in pools))
    assert shop.place("accepted").exists()
    print(json.dumps({name: [count, begun(name)] for name, count in sent.items()}))


main()
