"""An application without a line of ours: its log, account and warnings, and `deploy` during a task."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from tests.support.checkout import CLONE, Checkout
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

SOURCE, DATA = "/srv/shop", "/var/lib/rabbitry/data"
CODE = Path(__file__).with_name("shop.py").read_text(encoding="utf-8")
SOON, LONG = 120, 400
VERSIONS = itertools.count(2)
FAULTS = """
app.conf.beat_schedule = {"nightly": {"task": "cleanup.old_carts", "schedule": 86400}}
@app.task(rate_limit="2/m")
def crawl(page): pass
"""
SLOW_CHILDREN = """
from celery.signals import worker_process_init
app.conf.worker_max_tasks_per_child = 3
@worker_process_init.connect
def load_model(**_): threading.Event().wait(6)
"""
# For a test whose subject does not depend on the supervisor.
on_one_host = pytest.mark.parametrize("shop", ["systemd"], indirect=True)


@pytest.fixture(scope="module", params=["systemd", "noinit"])
def shop(request: pytest.FixtureRequest) -> Iterator[Checkout]:
    with Checkout.fresh("ordinary", boot=request.param) as checkout:
        decisions = {"stack_app_source": SOURCE, "stack_app_module": "shop"}
        checkout.host.write(f"{SOURCE}/shop.py", CODE)
        checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(decisions))
        assert "warning:" not in checkout.inv("up", seconds=LONG).text
        yield checkout


def python(shop: Checkout, code: str) -> str:
    return shop.inv("run", "--", "python", "-c", f"import shop; print({code})", seconds=SOON).out.strip()


def edit(shop: Checkout, more: str = "", code: str = CODE) -> str:
    """Give the source a new version, which is returned."""
    version = next(VERSIONS)
    shop.host.write(f"{SOURCE}/shop.py", code.replace("VERSION = 1", f"VERSION = {version}") + more)
    return str(version)


def begin(shop: Checkout, task: str, mark: str) -> None:
    python(shop, f"shop.{task}.delay({mark!r})")
    wait_until(lambda: shop.host.exists(f"{DATA}/{mark}"), SOON, "the task has begun")


def end(shop: Checkout, mark: str) -> None:
    shop.host.run(["touch", f"{DATA}/{mark}.end"], user="celery")


def workers(shop: Checkout) -> list[str]:
    """The names of the workers that have a process."""
    return sorted(set(re.findall(r" worker -n (\S+)@", shop.host.run("ps -A -ww -o args").out)))


def wait_for_handover(shop: Checkout) -> None:
    """Until then the old worker may reserve a new task."""
    wait_until(lambda: "default.temporary" in workers(shop), SOON, "a temporary worker runs")
    asked = "shop.app.control.inspect(['default@web1'], timeout=5, limit=1).active_queues()"
    wait_until(lambda: python(shop, asked) == "{'default@web1': []}", SOON, "the old worker is drained")


def interrupt(shop: Checkout) -> None:
    processes = shop.host.run("ps -A -ww -o pid,args").out
    (verb,) = re.findall(r"^ *(\d+) (?!timeout)\S*python.* deploy$", processes, re.M)
    shop.host.run(["kill", "-INT", verb])


def test_a_queue_that_only_a_call_names_is_consumed_and_the_home_can_be_written(shop: Checkout) -> None:
    assert python(shop, "shop.urgent_version().get(60)") == "1"
    assert python(shop, "shop.cache.delay().get(60)") == f"{DATA}/.cache/models"


def test_beat_is_seen_to_send_and_its_ticks_are_in_no_log(shop: Checkout) -> None:
    assert "Beat ticks in time" in shop.inv("smoke", seconds=LONG).text
    worker, beat = (shop.inv("logs", name, "--lines", "100000").out for name in ("worker", "beat"))
    assert "shop sees shop.version" in worker and "beat: Starting" in beat
    assert [
        line for line in (worker + beat).splitlines() if re.search(r"probe\.tick[\[)]|sees .*tick", line)
    ] == []


def test_new_code_runs_while_the_only_worker_ends_a_long_task(shop: Checkout) -> None:
    begin(shop, "export", "long")
    version = edit(shop)
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(shop.inv, "deploy", seconds=LONG)
        try:
            # The old worker has one process, and that is busy.
            wait_for_handover(shop)
            assert python(shop, "shop.version.delay().get(100)") == version
            assert shop.host.read(f"{DATA}/long") == "began\n" and not deployment.done()
        finally:
            end(shop, "long")
        assert "warning:" not in deployment.result().text
    assert shop.host.read(f"{DATA}/long") == "began\nended\n" and workers(shop) == ["default"]
    assert shop.inv("doctor").rc == 0


def test_a_deployment_that_is_interrupted_is_finished_by_the_workers(shop: Checkout) -> None:
    begin(shop, "export", "interrupted")
    version = edit(shop)
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(shop.inv, "deploy", seconds=LONG, check=False)
        wait_for_handover(shop)
        interrupt(shop)
        assert deployment.result().rc == 130
    assert python(shop, "shop.version.delay().get(60)") == version
    end(shop, "interrupted")
    wait_until(lambda: workers(shop) == ["default"], SOON, "the temporary worker has ended")
    assert shop.host.read(f"{DATA}/interrupted") == "began\nended\n"
    assert python(shop, "shop.version.delay().get(60)") == version
    shop.inv("deploy", seconds=LONG)
    assert "temporary" not in shop.host.run("grep -rl temporary /etc/rabbitry /etc/systemd", check=False).out
    assert shop.inv("doctor").rc == 0


@on_one_host
def test_without_long_tasks_an_interrupted_deployment_is_taken_back(shop: Checkout) -> None:
    def in_use() -> str:
        return shop.host.run(["readlink", "/opt/rabbitry/current"]).out

    version, release = python(shop, "shop.version.delay().get(60)"), in_use()
    edit(shop)
    with ThreadPoolExecutor() as pool:
        deployment = pool.submit(shop.inv, "deploy", seconds=LONG, check=False)
        wait_until(lambda: in_use() != release, LONG, "the new release is in use")
        interrupt(shop)
        assert deployment.result().rc == 130
    assert python(shop, "shop.version.delay().get(60)") == version and in_use() == release


@on_one_host
def test_what_cannot_work_is_named_by_deploy_and_by_doctor(shop: Checkout) -> None:
    edit(shop, FAULTS)
    for said in (shop.inv("deploy", seconds=LONG).text, shop.inv("doctor", check=False).text):
        assert "sends the task `cleanup.old_carts`" in said and "`rate_limit` of `shop.crawl`" in said


def test_a_task_that_is_killed_is_named_with_an_exit_code(shop: Checkout) -> None:
    path = f"{CLONE}/inventory/group_vars/local.yml"
    shop.host.write(path, shop.host.read(path) + "stack_longest_task: 5\n")
    # A task that ignores its limits, on a worker whose stop timeout is short.
    short = CODE.replace("time_limit=3600", "") + 'app.conf.worker_pool = "threads"\n'
    edit(shop, code=short)
    shop.inv("up", seconds=LONG)
    begin(shop, "endless", "killed")
    version = edit(shop, code=short)
    done = shop.inv("deploy", seconds=LONG, check=False)
    assert done.rc == 3 and "was killed with the task `shop.endless`" in done.text
    assert python(shop, "shop.version.delay().get(60)") == version
    end(shop, "killed")


@on_one_host
def test_children_that_start_slowly_are_not_blamed_on_memory(shop: Checkout) -> None:
    edit(shop, SLOW_CHILDREN)
    shop.inv("down", seconds=LONG)  # so that `up` has nothing to go back to
    shop.inv("up", seconds=LONG, check=False)
    python(shop, "[shop.version.delay() for _ in range(4)]")
    wait_until(lambda: "UP message" in shop.inv("logs", "worker").out, SOON, "a new child is killed")
    said = shop.inv("doctor", check=False).text
    assert "worker_proc_alive_timeout" in said and "memory" not in said
