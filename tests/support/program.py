"""Programs that run in a test host beside the test, and the ledgers that they print."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from tests.support.hosts import Host

FOLDER = Path(__file__).parents[1] / "flow"


def start(host: Host, name: str, user: str, output: str, command: Sequence[str], **properties: str) -> None:
    """Start a command as the service `name`; on return the file `output` is there for what it prints."""
    # With the default type, systemd-run returns before the file is opened.
    properties |= {"Type": "exec", "StandardOutput": f"truncate:{output}"}
    options = [f"--property={key}={value}" for key, value in properties.items()]
    host.run(["systemd-run", f"--unit={name}", f"--uid={user}", "--collect", *options, *command])


@contextmanager
def program(host: Host, name: str, command: str, user: str) -> Iterator[str]:
    """Run a program of tests/flow in the background of a host; yield the file that has what it prints."""
    output = f"/srv/{name}.out"
    host.write(f"/srv/{name}.py", (FOLDER / f"{name}.py").read_text())
    start(host, name, user, output, ["sh", "-c", command])
    try:
        yield output
        # One that ended by itself said nothing of what came later.
        host.run(["systemctl", "is-active", name])
    finally:
        host.run(["systemctl", "stop", name], check=False)


def entries(host: Host, path: str, word: str) -> list[str]:
    """What a program said behind `word`, line by line."""
    pairs = (line.partition(" ") for line in host.read(path).splitlines())
    return [rest for first, _, rest in pairs if first == word]
