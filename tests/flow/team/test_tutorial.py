"""An ordinary user follows docs/tutorial.md: each of its files is written, and each command is typed.

A block that begins with `# NAME` or `# add to NAME` is a file. The lines below a command must be in its
output, and those of a block `text` in the chat; `…` stands for anything.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from tests.flow.watch import watched
from tests.support import repository, ssh
from tests.support.hosts import Host
from tests.support.released.tool import wheel
from tests.support.terminal import Running, Shell
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

SECONDS = 1200
SERVERS = ["web1.example.org", "web2.example.org"]
READY = r"worker +\| .* ready\."
BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.M | re.S)
FILE = re.compile(r"# (add to )?(\S+)\n")
SECTIONS = dict(re.findall(r"(?ms)^## ([^\n]+)\n(.*?)(?=^## |\Z)", repository.text("docs/tutorial.md")))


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
            self.dev.shows(READY, seconds=SECONDS)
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
        "git+https://…/rabbitry": f"/srv/{package.name}",
        "https://hooks.slack.com/services/…": f"http://127.0.0.1:{watched.PORT}/hook",
    }
    with ssh.site("trixie", SERVERS, label="tutorial", laptop=True) as site:
        laptop = site.controller
        laptop.copy_in(package, f"/srv/{package.name}")
        laptop.run("python3 -m venv /opt/uv && /opt/uv/bin/pip install -q uv", seconds=SECONDS)
        laptop.run(["ln", "-s", "/opt/uv/bin/uv", "/usr/local/bin"])
        for server in site.targets.values():
            watched.receive(server)
        with Shell.of(laptop, ssh.USER) as first, Shell.of(laptop, ssh.USER) as second:
            for shell in (first, second):
                # Hosts of tests may have an authority of their own between them and the packages.
                shell.type("export PATH=~/.local/bin:$PATH UV_SYSTEM_CERTS=1")
            yield Reader(site, first, second, own)


@pytest.mark.parametrize("title", SECTIONS)
def test_the_section_works_as_written(reader: Reader, title: str) -> None:
    assert BLOCK.search(SECTIONS[title])
    reader.follow(SECTIONS[title])


def test_no_machine_has_a_stack_afterwards(reader: Reader) -> None:
    assert [host.name for host in reader.hosts if host.exists("/opt/rabbitry")] == []
