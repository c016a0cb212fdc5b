"""`deploy` under launchd while the only worker runs a long task."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.macos.mac import CLONE, HOME, Mac
from tests.support.repository import text
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

CODE = text("tests/flow/application/shop.py")
TEMPORARY = "rabbitry.stack-worker-default.temporary"
SOON, UP = 120, 480


def test_a_temporary_agent_runs_new_code_while_a_long_task_ends(mac: Mac) -> None:
    def python(code: str) -> str:
        return mac.inv("run", "--", "python", "-c", f"import os, shop; print({code})").out.strip()

    mac.host.write(f"{HOME}/shop/shop.py", CODE)
    decisions = f"stack_app_source: {HOME}/shop\nstack_app_module: shop\n"
    mac.host.write(f"{CLONE}/inventory/group_vars/local.yml", decisions)
    mac.inv("up", seconds=UP)
    mark = python("os.environ['RABBITRY_DATA']") + "/long"
    python("shop.export.delay('long')")
    wait_until(lambda: mac.host.exists(mark), SOON, "the task has begun")
    mac.host.write(f"{HOME}/shop/shop.py", CODE.replace("VERSION = 1", "VERSION = 2"))
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(mac.inv, "deploy", seconds=UP)
        try:
            wait_until(lambda: mac.pid(TEMPORARY), SOON, "a temporary worker runs")
            log = f"{mac.prefix}/var/log/rabbitry/stack-worker-default.log"
            wait_until(lambda: "Canceling queue celery" in mac.host.read(log), SOON, "the old one is drained")
            assert python("shop.version.delay().get(100)") == "2"
            assert mac.host.read(mark) == "began\n"
        finally:
            mac.run(f"touch {mark}.end")
        assert "new tasks had to wait" not in deployment.result().text
    assert mac.host.read(mark) == "began\nended\n"
    assert "temporary" not in mac.run("ls Library/LaunchAgents").out and not mac.pid(TEMPORARY)
