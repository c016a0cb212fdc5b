"""All hosts and the controller are lost: a backup with a key brings all back but messages, and says so."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any, ClassVar

import pytest

from tests.support import ssh
from tests.support.wait import wait_until

UP, QUICK = 900, 300
ENV = "shop"
APPLICATION, KEY, PLACE = (f"{ssh.HOME}/{name}" for name in ("shop", "key", "kept"))
HOLDINGS = Path(__file__).parents[1] / "support" / "holdings.py"
# Beat saves its counts at once. On the new hosts `counted` is daily, so a high count is that of the backup.
CODE = """
from celery import Celery

app = Celery("shop")
app.config_from_object("stack_settings")
app.conf.beat_sync_every = 1
app.conf.beat_schedule = {
    name: {"task": "shop.nothing", "schedule": seconds, "options": {"expires": 5}}
    for name, seconds in (("often", 1.0), ("counted", COUNTED))
}


@app.task(name="shop.nothing", ignore_result=True)
def nothing() -> None: ...
"""
VARIABLES = f"stack_app_source: {APPLICATION}\nstack_app_module: shop\nstack_disk_free_limit: 210MB\n"


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestThreeHosts:
    """A stack that is wholly on each of three hosts: Debian 12, by their whole names."""

    names = ("web1.shop.test", "web2.shop.test", "web3.shop.test")
    told: ClassVar[dict[str, Any]]

    @pytest.fixture(scope="class")
    @classmethod
    def site(cls) -> Iterator[ssh.Site]:
        cls.told = {}
        with ssh.site("bookworm", cls.names, label="drill") as site:
            site.write(f"inventory/{ENV}.yml", cls.inventory())
            site.write(f"inventory/group_vars/{ENV}.yml", VARIABLES + "stack_bind: 0.0.0.0\nstack_tls: off\n")
            site.run(["mkdir", "-p", APPLICATION])
            site.controller.write(f"{APPLICATION}/shop.py", CODE.replace("COUNTED", "1.0"))
            site.controller.write(KEY, "a key of the user's\n")
            site.controller.run(["chown", "-R", f"{ssh.USER}:", KEY, APPLICATION])
            yield site

    @classmethod
    def inventory(cls) -> str:
        return ssh.everything(cls.names, "ops", ENV)

    def inv(self, site: ssh.Site, *words: str, seconds: float = QUICK, check: bool = True) -> Any:
        return site.inv(*words, "--env", ENV, seconds=seconds, check=check)

    def holdings(self, site: ssh.Site, *words: str) -> dict[str, Any]:
        """What holdings.py says on the first host."""
        password = self.inv(site, "secrets", "admin").out.strip()
        host = site.targets[self.names[0]]
        host.write("/run/holdings.py", HOLDINGS.read_text(encoding="utf-8"))
        line = 'set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/python /run/holdings.py "$@"'
        said = host.run(["sh", "-c", line, "sh", *words], env={"ADMIN_PASSWORD": password}, seconds=90).out
        return dict(json.loads(said.splitlines()[-1]))

    def times_sent(self, site: ssh.Site, entry: str) -> int:
        """How often beat has sent an entry, as it has written down itself."""
        host = site.targets[self.names[0]]
        line = 'set -a; . /etc/rabbitry/celery.env; exec /opt/rabbitry/venv/bin/python -c "$1"'
        ask = (
            "from celery import Celery; app = Celery(); app.config_from_object('stack_settings');"
            f"print((app.backend.client.hget('redbeat:{entry}', 'meta') or b'{{}}').decode())"
        )
        found = json.loads(host.run(["sh", "-c", line, "sh", ask]).out.splitlines()[-1])
        return int(found.get("total_run_count", 0))

    def test_a_backup_with_a_key_says_what_is_not_in_it(self, site: ssh.Site) -> None:
        self.inv(site, "up", seconds=UP)
        filled = self.holdings(site, "fill")
        assert filled["is"] == 5
        self.told["result"] = filled["result"]
        self.told["holdings"] = self.holdings(site, "look", filled["result"])
        self.told["passwords"] = self.inv(site, "secrets", "app").out
        wait_until(lambda: self.times_sent(site, "counted") > 5, 60, "beat counts")
        self.told["sent"] = self.times_sent(site, "counted")
        listed = ["rabbitmqctl", "-q", "list_queues", "-p", "ledger", "messages", "--formatter", "json"]
        broker = site.targets[self.names[0]]
        wait_until(lambda: json.loads(broker.run(listed).out) == [{"messages": 3}], 30, "they are counted")
        said = self.inv(site, "backup", "--key", KEY, "--to", PLACE).text
        assert "not in the backup: 3 messages of queue ledger/left" in said, said
        modes = site.run(f"stat -c '%a %n' {PLACE} {PLACE}/*").out.splitlines()
        assert {line.split()[0] for line in modes} == {"700", "600"}, modes
        secret = self.told["passwords"].strip()
        assert site.run(["grep", "-rqF", secret, PLACE], check=False).rc == 1

    def test_a_new_controller_is_given_nothing_by_another_key_or_half_a_file(self, site: ssh.Site) -> None:
        for name in self.names:
            ssh.renew(site, name)
        site.run("rm -rf .state && git clean -fdq inventory && git checkout -q inventory")
        before = site.run("git status --short; ls -a").out
        site.run(f"echo another > {KEY}.other && cp -a {PLACE} {PLACE}-cut")
        site.run(f"truncate -s -10 {PLACE}-cut/definitions.json")
        for place, key, said in (
            (PLACE, f"{KEY}.other", "does not decrypt"),
            (f"{PLACE}-cut", KEY, "definitions.json` was changed after the backup"),
            (PLACE, f"{KEY}.none", "cannot be read"),
        ):
            refused = self.inv(site, "restore", place, "--key", key, "--yes", check=False)
            assert refused.rc == 1 and said in refused.err, refused
        assert site.run("git status --short; ls -a").out == before

    def test_it_gets_inventory_and_passwords_first(self, site: ssh.Site) -> None:
        said = self.inv(site, "restore", PLACE, "--key", KEY, "--yes").text
        assert f"./inv up --env {ENV}" in said and f"./inv restore {PLACE}" in said, said
        assert json.loads(site.run(["cat", f"inventory/{ENV}.yml"]).out) == json.loads(self.inventory())
        assert site.run("stat -c %a .state .state/shop/secrets/redis").out.split() == ["700", "600"]

    def test_new_hosts_get_all_of_it(self, site: ssh.Site) -> None:
        site.controller.write(f"{APPLICATION}/shop.py", CODE.replace("COUNTED", "86400.0"))
        self.inv(site, "up", seconds=UP)
        assert self.inv(site, "secrets", "app").out == self.told["passwords"]
        assert self.times_sent(site, "counted") < self.told["sent"]
        self.inv(site, "restore", PLACE, "--key", KEY, "--yes")
        assert self.holdings(site, "look", self.told["result"]) == self.told["holdings"]
        restored = self.times_sent(site, "often")
        wait_until(lambda: self.times_sent(site, "often") > restored, 30, "beat goes on")
        assert self.times_sent(site, "counted") >= self.told["sent"]

    def test_smoke_is_green_and_nothing_is_left_to_do(self, site: ssh.Site) -> None:
        assert "checks passed" in self.inv(site, "smoke").text
        self.inv(site, "up", seconds=UP)
        assert site.changed(ENV) == 0


@pytest.mark.hosts
@pytest.mark.steps
@pytest.mark.long
class TestDailyBackupsAlone:
    """The servers are on one host, the application with its SQLite file on another."""

    DATABASE, AWAY = "/var/lib/rabbitry/data/db.sqlite3", "/srv/away"
    SQL = (
        "import sqlite3 as s, sys; print(list(s.connect(sys.argv[1], autocommit=True).execute(sys.argv[2])))"
    )

    @pytest.fixture(scope="class")
    @classmethod
    def site(cls) -> Iterator[ssh.Site]:
        with ssh.site("trixie", ("db1", "web1"), label="daily") as site:
            places = {
                "brokers": "db1",
                "backends": "db1",
                "workers": "web1",
                "scheduler": "web1",
                "dashboard": "web1",
            }
            groups = {group: {"hosts": {name: None}} for group, name in places.items()}
            tree = {"all": {"vars": {"ansible_user": "ops"}, "children": {ENV: {"children": groups}}}}
            backup = {"key": KEY, "command": f'mkdir -p {cls.AWAY} && cp -r "$1" {cls.AWAY}/'}
            decisions = {
                "stack_bind": "0.0.0.0",
                "stack_tls": "off",
                "stack_disk_free_limit": "210MB",
                "stack_backup": backup,
            }
            site.write(f"inventory/{ENV}.yml", json.dumps(tree))
            site.write(f"inventory/group_vars/{ENV}.yml", json.dumps(decisions))
            site.run(f"echo sesame > {KEY}")
            yield site

    def sql(self, site: ssh.Site, statement: str) -> str:
        return (
            site.targets["web1"].run(["python3", "-c", self.SQL, self.DATABASE, statement], user="celery").out
        )

    def redis(self, site: ssh.Site, *words: str) -> str:
        password = site.inv("secrets", "redis", "--env", ENV).out.strip()
        return site.targets["db1"].run(["redis-cli", *words], env={"REDISCLI_AUTH": password}).out.strip()

    def test_each_host_saves_what_it_has(self, site: ssh.Site) -> None:
        site.inv("up", "--env", ENV, seconds=UP)
        self.redis(site, "set", "precious", "yes")
        self.sql(site, "CREATE TABLE orders AS SELECT 42")
        for name, host in site.targets.items():
            host.run("python3 /opt/rabbitry/libexec/rabbitry_backup.py /etc/rabbitry/backup.json now")
            newest = host.run(f"ls -d {self.AWAY}/* | tail -n 1").out.strip()
            archive = host.run(f"tar -c -C {newest} . | base64").out
            site.controller.run(
                f"mkdir {PLACE}-{name} && base64 -d | tar -x -C {PLACE}-{name}", stdin=archive
            )
        site.controller.run(f"chown -R {ssh.USER}: {PLACE}-*")
        listed = site.inv("backup", "--list", "--env", ENV).out
        assert "db1:/var/backups/rabbitry/" in listed and "-web1\n" in listed, listed

    def test_the_command_saves_and_restores_the_file_over_ssh(self, site: ssh.Site) -> None:
        assert "the data directory of `app` on web1" in site.inv("backup", "--env", ENV, seconds=QUICK).out
        self.sql(site, "DELETE FROM orders")
        site.inv("restore", "--yes", "--env", ENV, seconds=QUICK)
        assert self.sql(site, "SELECT * FROM orders") == "[(42,)]\n"
        source = next(one for one in site.inv("backup", "--list", "--env", ENV).out.split() if "web1:" in one)
        assert (
            "nothing to restore" in site.inv("restore", source, "--key", KEY, "--env", ENV, seconds=QUICK).out
        )
        assert site.targets["web1"].run("ls -d /var/tmp/rabbitry-*", check=False).out == ""

    def test_a_new_controller_and_new_hosts_get_all_of_it(self, site: ssh.Site) -> None:
        password = site.inv("secrets", "app", "--env", ENV).out
        for name in [*site.targets]:
            ssh.renew(site, name)
        site.run("rm -rf .state && git clean -fdq inventory")
        assert f"./inv up --env {ENV}" in site.inv("restore", f"{PLACE}-db1", "--key", KEY, "--yes").out
        site.inv("up", "--env", ENV, seconds=UP)
        for name in site.targets:
            site.inv("restore", f"{PLACE}-{name}", "--key", KEY, "--yes", "--env", ENV, seconds=QUICK)
        assert site.inv("secrets", "app", "--env", ENV).out == password
        assert (self.redis(site, "get", "precious"), self.sql(site, "SELECT * FROM orders")) == (
            "yes",
            "[(42,)]\n",
        )
