"""Three hosts and a worker's, entered by ssh: one cluster from its first boot on, through all changes."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.cluster.problems import PROBLEMS, doctor_names
from tests.cluster.stream import Stream
from tests.cluster.trio import NAMES, NODES, QUICK, UP, VARIABLES, inventory, kill, lose, members
from tests.support import ssh
from tests.support.sockets import beyond_loopback
from tests.support.wait import wait_until


@pytest.fixture(scope="module")
def site() -> Iterator[ssh.Site]:
    with ssh.site("trixie", NAMES, label="cluster") as site:
        site.write("inventory/trio.yml", inventory(NAMES[:3], ["q2", "q3"]))
        site.write(f"inventory/{VARIABLES}", "stack_bind: 0.0.0.0\nstack_tls: off\n")
        yield site


def starts(site: ssh.Site, name: str) -> str:
    """When the broker of a host was started."""
    show = ["systemctl", "show", "-P", "ExecMainStartTimestampMonotonic", "rabbitmq-server"]
    return site.targets[name].run(show).out.strip()


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestThreeBrokers:
    """A stack whose three brokers are one; a fourth host comes later."""

    def test_hosts_that_do_not_find_each_other_are_refused_unchanged(self, site: ssh.Site) -> None:
        site.write("inventory/host_vars/q3.yml", "stack_address: q3.invalid\n")
        said = site.inv("up", "--env", "trio", seconds=QUICK, check=False)
        site.run(["rm", "inventory/host_vars/q3.yml"])
        assert said.rc == 1, said
        for host in ("q1", "q2"):
            assert f"host {host} cannot resolve `q3.invalid`, the address of host q3" in said.text, said
        assert not any(host.exists("/etc/rabbitmq/rabbitmq-env.conf") for host in site.hosts)

    def test_they_form_one_cluster_at_their_first_boot(self, site: ssh.Site) -> None:
        assert "2 of 2 queues carried a task" in site.inv("up", "--env", "trio", seconds=UP).text
        assert all(one == NODES for one in members(site)), members(site)

    def test_nothing_without_a_login_is_open_at_every_address(self, site: ssh.Site) -> None:
        host = site.targets["q1"]
        own = host.run("getent ahostsv4 q1").out.split()[0]
        of_erlang = {one for one in beyond_loopback(host) if one[1] in (4369, 25672)}
        assert of_erlang == {(own, 4369), (own, 25672)}
        mechanisms = host.run(["rabbitmqctl", "eval", "application:get_env(rabbit, auth_mechanisms)."]).out
        assert "PLAIN" in mechanisms and "ANONYMOUS" not in mechanisms
        fetch = "import urllib.request; urllib.request.urlopen('http://127.0.0.1:5555/metrics')"
        assert "401" in host.run(["python3", "-c", fetch], check=False).err

    def test_smoke_is_green_and_a_second_run_changes_nothing(self, site: ssh.Site) -> None:
        assert "checks passed" in site.inv("smoke", "--env", "trio", seconds=QUICK).text
        site.inv("up", "--env", "trio", seconds=UP)
        assert site.changed("trio") == 0
        site.inv("up", "--full", "--env", "trio", seconds=UP)
        assert site.changed("trio") == 0
        assert "no problem found" in site.inv("doctor", "--env", "trio", seconds=QUICK).text

    def test_a_killed_leader_loses_no_confirmed_message(self, site: ssh.Site) -> None:
        with Stream(site, "killed") as stream:
            site.targets[stream.leader()].run("systemctl kill -s KILL rabbitmq-server")
            stream.goes_on()
        assert stream.found["confirmed"] == stream.found["sent"] and stream.found["lost"] == 0, stream.found

    def test_a_worker_s_host_is_added_alone(self, site: ssh.Site) -> None:
        before = {name: starts(site, name) for name in NAMES[:3]}
        site.write("inventory/trio.yml", inventory(NAMES[:3], ["q2", "q3", "w1"]))
        site.inv("up", "--limit", "w1", "--env", "trio", seconds=UP)
        assert {name: starts(site, name) for name in before} == before
        assert "from queue default on w1" in site.inv("smoke", "--env", "trio", seconds=QUICK).text

    def test_a_node_leaves_and_its_queues_keep_their_messages(self, site: ssh.Site) -> None:
        with Stream(site, "left") as stream:
            site.inv("nodes", "--remove", "q3", "--yes", "--env", "trio", seconds=UP)
        assert stream.found["lost"] == 0, stream.found
        assert all(one == NODES[:2] for one in members(site))
        q3 = site.targets["q3"]
        assert q3.run("ls -A /var/lib/rabbitmq/mnesia").out == ""
        assert q3.run("systemctl is-active rabbitmq-server", check=False).out.strip() == "inactive"

    def test_a_node_comes_back_as_a_new_one(self, site: ssh.Site) -> None:
        site.inv("up", "--limit", "q3", "--env", "trio", seconds=UP)
        assert all(one == NODES for one in members(site))

    def test_a_lost_majority_does_not_lose_the_messages(self, site: ssh.Site) -> None:
        recover = ("nodes", "--recover", "q1", "--yes", "--env", "trio")
        assert "are the majority" in site.inv(*recover, seconds=QUICK, check=False).text
        with Stream(site, "survived") as stream:
            # One after the other: what is confirmed between the two is on the third.
            kill(site, "q3")
            kill(site, "q2")
            refused = site.inv(*recover, seconds=QUICK, check=False)
            assert refused.rc == 1 and "they only have to run" in refused.text, refused
            lose(site, "q2", "q3")
            site.inv(*recover, seconds=UP)
            stream.goes_on()
        assert stream.found["confirmed"] == stream.found["sent"] and stream.found["lost"] == 0, stream.found
        assert all(one == NODES[:1] for one in members(site))

    def test_hosts_that_were_lost_join_again(self, site: ssh.Site) -> None:
        site.inv("up", "--env", "trio", seconds=UP)
        assert all(one == NODES for one in members(site))
        assert "checks passed" in site.inv("smoke", "--env", "trio", seconds=QUICK).text

    @pytest.mark.parametrize("slug", PROBLEMS)
    def test_a_problem_of_one_node_is_named_and_fixed(self, site: ssh.Site, slug: str) -> None:
        bring_about, mend = PROBLEMS[slug]
        wait_until(lambda: doctor_names(site), QUICK, "all is well to begin with")
        bring_about(site)
        wait_until(lambda: doctor_names(site, slug), QUICK, f"doctor names {slug} alone")
        mend(site)
        wait_until(lambda: doctor_names(site), QUICK, "doctor is silent again")
        assert all(one == NODES for one in members(site))

    def test_data_of_another_cluster_is_refused(self, site: ssh.Site) -> None:
        cookie = "/var/lib/rabbitmq/.erlang.cookie"
        q3 = site.targets["q3"]
        q3.run(f"cp -a {cookie} /root/cookie && printf OTHER > {cookie}")
        said = site.inv("up", "--env", "trio", seconds=QUICK, check=False)
        q3.run(f"cp -a /root/cookie {cookie}")
        assert said.rc == 1 and "an Erlang cookie that differs from this cluster's" in said.text, said
