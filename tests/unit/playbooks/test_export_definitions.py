"""The definitions of a cluster are exported from any node that answers; the modules are stand-ins."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from tests.support.repository import ROOT
from tests.unit.shared.playbooks.stand_in_modules import play
from tests.unit.shared.stack.plans import CLUSTER, SERVERS, planned

pytestmark = pytest.mark.ci

# Notes its name and its documents. After `services` every node answers.
NOTING = """#!/usr/bin/python
# WANT_JSON
import json, sys
with open(LOG, "a") as log:
    print(json.dumps([NAME, list(json.load(open(sys.argv[1])).get("documents", {}).values())]), file=log)
print("{}")
"""


@pytest.fixture
def cluster(tmp_path):
    """The management APIs of all nodes, as /NODE/api/…; those in `.down` fail until a service is started."""

    class Api(BaseHTTPRequestHandler):
        def do_GET(self):
            node = self.path.split("/")[1]
            is_down = node in server.down and not (tmp_path / "log").exists()
            self.send_response(503 if is_down else 200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps([] if "exchanges" in self.path else {"from": node}).encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Api) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize(("down", "starts", "answers"), [(["q1"], 0, "q2"), (["q1", "q2"], 2, "q1")])
def test_one_answer_is_enough_and_only_without_any_the_broker_is_started(
    tmp_path, cluster, down, starts, answers
):
    cluster.down = down
    log = tmp_path / "log"
    modules = {
        name: NOTING.replace("LOG", repr(str(log))).replace("NAME", repr(name))
        for name in ("services", "containers", "document")
    }
    api = f"http://127.0.0.1:{cluster.server_port}/{{{{ inventory_hostname }}}}"
    broker = {"api": api, "api_ca_file": "", "is_own_rabbitmq": True}
    variables = {"stack_admin_user": "a", "stack_state_dir": str(tmp_path), "wiring_contained": False}
    variables["rabbitry_plan"] = {"broker": broker, "accounts": {"passwords": {"admin": "b"}}}
    groups = {"brokers": {"hosts": {"q1": None, "q2": None}}}
    done = play(tmp_path, ROOT / "playbooks/steps/export_definitions.yml", modules, groups, variables)
    assert done.returncode == 0, done.stdout + done.stderr
    *started, (name, (document,)) = map(json.loads, log.read_text().splitlines())
    assert (started, name, document["from"]) == ([["services", []]] * starts, "document", answers)


def test_each_host_of_a_cluster_asks_its_own_node():
    assert [planned(CLUSTER, host).broker.api for host in SERVERS] == [
        f"http://{host}.lan:15672" for host in SERVERS
    ]
