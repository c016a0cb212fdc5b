"""A host with the installed command and the folders of three projects."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

from tests.support.checkout import ENVIRONMENT
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.released.tool import VENV, Tool, wheel
from tests.support.terminal import Shell

NAMES = ("shop", "blog", "wiki")
STATE = "/root/.local/share/rabbitry/.state/local"
HERE = Path(__file__).parent
UP = 900
SETTINGS = """
stack_keep_failed_arguments: true
stack_flower_enabled: false
stack_workers: [{name: default, concurrency: 1}]
"""
# This project has Redis' password and no user, which the default logins would lock out.
PASSWORD_ALONE = "wiki"
PIECES = """
stack_app_environment:
  REDIS_HOST: "{{ stack_app_backend_url | urlsplit('hostname') }}"
  REDIS_PASSWORD: "{{ stack_app_backend_url | urlsplit('password') }}"
"""
# Debian's servers, as somebody has installed them before Rabbitry came.
THERE = f"""
set -e
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends rabbitmq-server redis-server
systemctl start rabbitmq-server redis-server
rabbitmq-plugins -q enable rabbitmq_management
rabbitmqctl -q add_user admin made-up
rabbitmqctl -q set_user_tags admin administrator
for name in stack {" ".join(NAMES)}; do rabbitmqctl -q add_vhost $name; done
rabbitmqctl -q set_permissions_globally admin '.*' '.*' '.*'
"""
MANAGED = """
stack_broker_url: amqp://admin:made-up@localhost/stack
stack_broker_api_url: http://localhost:15672
stack_backend_url: redis://localhost:6379/0
"""
# This project names the servers that were there, and never joins the stack.
VISITOR, VISITORS_DATABASE = "diary", 15
VISITORS_URLS = {
    'os.environ["CELERY_BROKER_URL"]': '"amqp://guest@localhost//"',
    'os.environ["CELERY_RESULT_BACKEND"]': f'"redis://localhost:6379/{VISITORS_DATABASE}"',
}

# `own`: Rabbitry installs the servers. `managed`: the inventory names those that were there.
Servers = Literal["own", "managed"]


@dataclass
class Holdings:
    """What the tasks of notes.py have left of a project; under `dev` their files are `dev_files`."""

    keys: dict[str, str] = field(default_factory=dict)
    files: dict[str, str] = field(default_factory=dict)
    dev_files: dict[str, str] = field(default_factory=dict)
    messages: int = 0


@dataclass(frozen=True)
class Machine:
    host: Host
    servers: Servers = "own"

    @classmethod
    @contextmanager
    def fresh(cls, folder: Path, servers: Servers = "own") -> Iterator[Machine]:
        host = Host.start("trixie", "systemd", label="owners")
        try:
            Tool.by_root(host, wheel(folder / "wheel"))
            # A shell begins in /home/USER.
            host.run(f"ln -s {VENV}/bin/rabbitry /usr/local/bin/ && ln -s /root /home/root")
            for name in (*NAMES, VISITOR):
                code = (HERE / "notes.py").read_text(encoding="utf-8")
                for variable, url in VISITORS_URLS.items() if name == VISITOR else ():
                    code = code.replace(variable, url)
                host.write(f"/root/{name}/notes.py", code)
                host.write(f"/root/{name}/requirements.txt", "celery[redis]\n")
            if servers == "managed":
                host.run(["sh"], stdin=THERE, seconds=UP)
                host.write(f"{STATE.partition('/.state')[0]}/inventory/group_vars/local.yml", MANAGED)
            yield cls(host, servers)
        finally:
            host.remove()

    def run(self, name: str, words: str, *, check: bool = True) -> Result:
        """Run `rabbitry WORDS` in a project's folder."""
        done = self.host.run(
            f"rabbitry {words}", cwd=f"/root/{name}", env=ENVIRONMENT, seconds=UP, check=False
        )
        print(f"{name}$ rabbitry {words}\n{done.text[-3000:] * ('--json' not in words)}")
        assert done.rc == 0 or not check, done.text
        return done

    def init(self, name: str, settings: str = "") -> None:
        self.host.run(f"rm -rf /root/{name}/.rabbitry")
        self.run(name, "init")
        self.host.run(f"cat >>/root/{name}/.rabbitry/settings.yml", stdin=SETTINGS + settings)

    @contextmanager
    def broken(self, name: str, path: str, text: str) -> Iterator[None]:
        """Add `text` to a file of a project until the block ends."""
        file = f"/root/{name}/{path}"
        before = self.host.read(file)
        self.host.write(file, before + text)
        yield
        self.host.write(file, before)

    def play(self, *options: str) -> None:
        """Run the playbook `site` by plain Ansible, which knows of no project's folder."""
        inventory = f"{STATE.partition('/.state')[0]}/inventory/local.yml"
        words = [f"{VENV}/bin/ansible-playbook", "-i", inventory, "rabbitry.stack.site", *options]
        self.host.run(words, env=ENVIRONMENT, seconds=UP)

    def installed(self, name: str) -> list[str]:
        """The units, releases and virtual environments of a project."""
        places = f"/etc/systemd/system/stack-*-{name}[-.]* /opt/rabbitry/apps/{name}/*/*/.rabbitry.json"
        return self.host.run(f"ls -d {places}", check=False).out.split()

    @contextmanager
    def dev(self, name: str) -> Iterator[None]:
        """Run `dev` for a project until the block ends."""
        with Shell.of(self.host, "root") as shell:
            running = shell.begin(f"cd /root/{name} && rabbitry dev --yes </dev/null")
            running.shows(r"worker +\| .* ready\.", seconds=UP)
            yield
            running.press("\x03")
            running.ends()

    def databases(self) -> dict[str, int]:
        """The number of each project's Redis database."""
        records = self.host.run(f"cat {STATE}/projects/*.json", check=False).out
        return {name: int(db) for name, db in re.findall(r'"name": "(\w+)".*?"db": (\d+)', records, re.S)}

    def put_key(self, db: int, text: str, *, has_default_logins: bool = False) -> None:
        """Write `note:neighbour` into a database of the stack's Redis, as another program would."""
        needs_password = self.servers == "own" and not has_default_logins
        login = f'REDISCLI_AUTH="$(cat {STATE}/secrets/redis)" ' * needs_password
        # After a refused login redis-cli goes on, in database 0.
        assert self.host.run(f"{login}redis-cli -n {db} set note:neighbour {text}").text == "OK\n"

    def holdings(self) -> dict[str, Holdings]:
        """By project; keys in a database that is no project's are under its number."""
        source = (HERE / "look.py").read_text(encoding="utf-8")
        words = [f"{VENV}/bin/python", "-", STATE, self.servers, *NAMES]
        found = json.loads(self.host.run(words, stdin=source).out)
        return {name: Holdings(**one) for name, one in found.items()}

    def stored(self) -> list[str]:
        """A checksum of each file in the state, apart from logs and the cache of sources."""
        find = "find . -type f ! -path './log/*' ! -path './source/*' ! -name lock -exec sha256sum {} +"
        return sorted(self.host.run(find, cwd=STATE).out.splitlines())
