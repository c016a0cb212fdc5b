"""An ordinary user follows docs/tutorial.md: each of its files is written, and each command is typed.

A block that begins with `# NAME` or `# add to NAME` is a file. The lines below a command must be in its
output, and those of a block `text` in the chat; `…` stands for anything. Before the alert, a colleague and
another project come to the same servers; after it, the colleague and a CI job deploy.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from tests.flow.team.laptop import READY
from tests.flow.team.workflow import SOURCE, play
from tests.flow.watch import watched
from tests.support import repository, ssh
from tests.support.hosts import Host
from tests.support.released.tool import wheel
from tests.support.terminal import Running, Shell, add_user
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

SECONDS = 1200
LEFT = ("/opt/rabbitry", "/var/lib/rabbitry")
SERVERS = ["web1.example.org", "web2.example.org"]
# Hosts of tests may have an authority of their own between them and the packages.
EXPORT = "export PATH=~/.local/bin:$PATH UV_SYSTEM_CERTS=1"
BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
FILE = re.compile(r"# (add to )?(\S+)\n")
SECTIONS = dict(re.findall(r"(?ms)^## ([^\n]+)\n(.*?)(?=^## |\Z)", repository.text("docs/tutorial.md")))
TITLES = list(SECTIONS)
SHARED, WITH_VAULT = TITLES.index("A team") + 1, TITLES.index("An alert") + 1
NEW_TASK = """
@app.task(queue="facts")
def facts():
    import os
    return [os.environ.get("RABBITRY_COMMIT"), os.environ.get("COLOUR"), os.path.exists(".env")]
"""


def has(lines: str, text: str) -> bool:
    """Whether `text` has each of the lines; the width of a gap does not count."""
    patterns = (".*".join(map(re.escape, " ".join(line.split()).split("…"))) for line in lines.splitlines())
    return all(re.search(pattern, re.sub(r" +", " ", text)) for pattern in patterns)


@dataclass
class Reader:
    """Has two terminals; `own` is {a placeholder of the page: the reader's own value}."""

    site: ssh.Site
    first: Shell
    second: Shell
    own: dict[str, str]
    dev: Running | None = None

    @property
    def hosts(self) -> list[Host]:
        return self.site.hosts

    def filled(self, text: str) -> str:
        for placeholder, value in self.own.items():
            text = text.replace(placeholder, value)
        assert "…" not in text and "https://" not in text, f"a placeholder without a value: {text}"
        return text

    def follow(self, section: str) -> None:
        for kind, block in BLOCK.findall(section):
            if kind == "console":
                for step in re.split(r"(?m)^\$ ", block)[1:]:
                    command, _, shown = step.partition("\n")
                    self.type(self.filled(command), shown)
            elif kind == "text":
                self.is_alerted(block)
            else:
                self.save(self.filled(block))
        if self.dev:
            self.dev.press("\x03")
            assert self.dev.ends() == 0, self.dev.text
            self.dev = None

    def type(self, command: str, shown: str) -> None:
        if command.endswith("rabbitry dev"):
            self.dev = self.second.begin(command)
            for question, answer in (("Install them", "y"), ("default logins on", "n")):
                self.dev.shows(re.escape(f"{question}? [y/N] "), seconds=SECONDS)
                self.dev.press(f"{answer}\n")
            self.dev.shows(READY)
            return
        screen = self.first.type(command, answers=["y"], seconds=SECONDS)
        assert has(shown, screen.text.partition("\n")[2]), f"not as on the page:\n{shown}"

    def save(self, block: str) -> None:
        named = FILE.match(block)
        assert named, f"a block that names no file: {block}"
        self.site.controller.write("/srv/block", block[named.end() :])
        self.first.type(f"cat /srv/block {'>>' if named[1] else '>'}{shlex.quote(named[2])}")
        if self.dev:
            self.dev.shows("changed: restarting", READY)

    def is_alerted(self, lines: str) -> None:
        def is_there() -> bool:
            texts = [one["text"] for host in self.site.targets.values() for one in watched.messages(host)]
            assert any(has(lines, text) for text in texts), texts
            print(*texts, sep="\n")
            return True

        wait_until(is_there, 420, "the chat has the alert", every=5)


@pytest.fixture(scope="module")
def reader(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    package = wheel(tmp_path_factory.mktemp("tool") / "wheel")
    own = {
        "~/rabbitry": f"/srv/{package.name}",
        "https://hooks.slack.com/services/…": f"http://127.0.0.1:{watched.PORT}/hook",
    }
    with ssh.site("trixie", SERVERS, label="tutorial", laptop=True) as site:
        laptop = site.controller
        laptop.copy_in(package, f"/srv/{package.name}")
        laptop.run("python3 -m venv /opt/uv && /opt/uv/bin/pip install -q uv", seconds=SECONDS)
        laptop.run(["ln", "-s", "/opt/uv/bin/uv", "/opt/uv/bin/uvx", "/usr/local/bin"])
        laptop.run("git config --system user.name Me && git config --system user.email me@example.org")
        for server in site.targets.values():
            watched.receive(server)
        with Shell.of(laptop, ssh.USER) as first, Shell.of(laptop, ssh.USER) as second:
            for shell in (first, second):
                shell.type(EXPORT)
            yield Reader(site, first, second, own)


@pytest.mark.parametrize("title", TITLES[:SHARED])
def test_the_section_works_as_written(reader: Reader, title: str) -> None:
    assert BLOCK.search(SECTIONS[title])
    reader.follow(SECTIONS[title])


def test_neither_git_nor_a_release_has_passwords_or_state(reader: Reader) -> None:
    assert len(reader.first.type("git ls-files .rabbitry | cat").text.splitlines()[1:]) == 5
    for server in reader.site.targets.values():
        assert server.exists("/opt/rabbitry/current/tasks.py")
        assert not server.exists("/opt/rabbitry/current/.rabbitry")


def test_a_second_account_deploys_from_a_fresh_clone_with_only_its_key(reader: Reader) -> None:
    laptop = reader.site.controller
    add_user(laptop, "ann")
    laptop.run(
        f"git -c safe.directory={ssh.HOME}/shop -C {ssh.HOME}/shop bundle create -q /srv/shop.bundle --all"
    )
    with Shell.of(laptop, "ann") as ann:
        ann.type(f"{EXPORT}; uv tool install -q {reader.filled('~/rabbitry')}", seconds=SECONDS)
        ann.type("mkdir -m 700 .ssh && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519")
        key = laptop.read("/home/ann/.ssh/id_ed25519.pub")
        for server in reader.site.targets.values():
            server.run("cat >>/home/deploy/.ssh/authorized_keys", stdin=key)
        ann.type("git clone -q /srv/shop.bundle 'my clone' && cd 'my clone'")
        # The limit changes the workers' variables, and outlasts its release on the hosts.
        ann.type("sed -i 's/1.5/2/; s/^@app.task$/@app.task(time_limit=900)/' tasks.py")
        deployed = ann.type("rabbitry deploy --env prod", seconds=SECONDS)
        assert deployed.asked == 1 and "warning" not in deployed.text
        assert "200" in ann.type("rabbitry call --env prod tasks.price 100").text
        assert ann.type("git status --short | cat").text.splitlines()[1:] == [" M tasks.py"]


def test_the_first_account_deploys_after_the_second(reader: Reader) -> None:
    reader.type("rabbitry deploy --env prod", "")
    reader.type("rabbitry call --env prod tasks.price 100", "150.0")


def test_another_project_is_kept_off_the_servers(reader: Reader) -> None:
    other = reader.second
    other.type("mkdir -p ~/other/shop && cp tasks.py requirements.txt ~/other/shop && cd ~/other/shop")
    other.type(f"rabbitry init --env prod --host deploy@{SERVERS[0]}")
    for command in ("up", "destroy --yes", "secrets"):
        refused = other.type(f"rabbitry {command} --env prod", check=False)
        assert refused.rc == 1 and "has the stack `prod` of the project `shop-" in refused.text
    assert not reader.site.controller.exists(f"{ssh.HOME}/other/shop/.rabbitry/.state/prod/secrets/app")


@pytest.mark.parametrize("title", TITLES[SHARED:WITH_VAULT])
def test_the_section_with_the_vault_works_as_written(reader: Reader, title: str) -> None:
    reader.follow(SECTIONS[title])


def test_two_colleagues_and_a_ci_job_replace_nothing_by_accident(reader: Reader) -> None:
    laptop, me = reader.site.controller, reader.first
    password = laptop.read(f"{ssh.HOME}/.vault-password").strip()

    def push(folder: str) -> str:
        git = ["git", "-c", f"safe.directory={folder}", "-C", folder]
        laptop.run([*git, "bundle", "create", "-q", "/srv/shop.bundle", "--all"])
        return laptop.run([*git, "rev-parse", "HEAD"]).out.strip()

    def runs(*facts: object) -> bool:
        said = me.type("rabbitry call --env prod tasks.facts").text
        return re.sub(r"\s", "", json.dumps(facts)) in re.sub(r"\s", "", said)

    with Shell.of(laptop, "ann") as ann:
        push(f"{ssh.HOME}/shop")
        ann.type(f"{EXPORT}; cd ~/'my clone' && git checkout -q . && git pull -q")
        assert "export ANSIBLE_VAULT_PASSWORD_FILE=" in ann.type("rabbitry up --env prod", check=False).text
        laptop.write("/srv/vault-password", password)
        ann.type("export ANSIBLE_VAULT_PASSWORD_FILE=/srv/vault-password")

        laptop.write("/srv/block", NEW_TASK)
        me.type("cat /srv/block >>tasks.py && echo .env >>.gitignore && touch .env && git commit -qam Facts")
        said = me.type("rabbitry deploy --env prod", seconds=SECONDS).text
        assert "replaces release" in said and "sends files that git ignores: `.env`" in said
        mine = push(f"{ssh.HOME}/shop")

        # Ann has not pulled. The running release has a queue that her code does not know.
        refused = ann.type("rabbitry deploy --env prod", answers=["n"], check=False, seconds=SECONDS)
        assert refused.rc == 1 and f"{mine[:8]}, by me@" in refused.text and "--any-commit" in refused.text
        ann.type("echo 'stack_app_environment: {COLOUR: green}' >>.rabbitry/settings.yml")
        assert "stays on" in ann.type("rabbitry up --env prod", seconds=SECONDS).text
        assert runs(mine, "green", True)
        ann.type("echo 'stack_app_exclude: [.env]' >>.rabbitry/settings.yml")  # the job below lacks that file
        ann.type("git commit -qam Green && git pull -q --rebase")
        hers = push("/home/ann/my clone")

    me.type("git pull -q /srv/shop.bundle HEAD && echo 'raise SystemExit' >>tasks.py")
    me.type("rabbitry certificates --env prod --renew && git checkout -q .", seconds=SECONDS)
    assert runs(mine, "green", True)

    job = json.dumps(repository.load("examples/team/deploy.yml")["jobs"]["prod"])
    job = json.loads(job.replace(SOURCE, reader.filled("~/rabbitry")))
    assert job["steps"][0]["with"] == {"fetch-depth": 0}
    laptop.run("useradd --create-home runner && /opt/uv/bin/pip install -q pipx", seconds=SECONDS)
    home = "/home/runner"
    laptop.run(
        "git clone -q /srv/shop.bundle work && git -C work checkout -q --detach", user="runner", cwd=home
    )
    for server in reader.site.targets.values():
        server.write("/etc/sudoers.d/deploy", f"deploy {ssh.SUDOERS['ops']}\n", mode="0440")
    secrets = {
        "secrets.SSH_KEY": laptop.read(f"{ssh.HOME}/.ssh/id_ed25519"),
        "secrets.VAULT_PASSWORD": password,
    }
    path = f"/opt/uv/bin:{home}/.local/bin:/usr/bin:/bin"
    said = play(
        laptop, job, "runner", secrets, WORK=f"{home}/work", HOME=home, PATH=path, UV_SYSTEM_CERTS="1"
    )
    print(said)
    assert "removes files that git ignores: `.env`" in said and password not in said
    assert runs(hers, "green", False)
    for command in ("status --verbose", "deploy --list"):
        assert has(
            f"{hers[:8]} runner@", me.type(f"COLUMNS=160 rabbitry {command} --env prod", check=False).text
        )


@pytest.mark.parametrize("title", TITLES[WITH_VAULT:])
def test_the_later_section_works_as_written(reader: Reader, title: str) -> None:
    assert BLOCK.search(SECTIONS[title])
    reader.follow(SECTIONS[title])


def test_no_machine_has_a_stack_afterwards(reader: Reader) -> None:
    assert [host.name for host in reader.hosts if any(map(host.exists, LEFT))] == []
