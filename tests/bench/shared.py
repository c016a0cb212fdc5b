"""What the benchmarks share: their options, their errors, and the hosts of a stack that is measured."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from tests.bench import earlier
from tests.support import ssh
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.docker import CommandFailed, Result
from tests.support.hosts import Host
from tests.support.images import SUITES, why_not_built
from tests.support.systems import Suite

DEADLINE = 300


def parser(
    name: str, about: str | None, repeat: int, over_ssh: str = "run the commands on another host, over ssh"
) -> argparse.ArgumentParser:
    """The options of a benchmark that can run over ssh, and beside an earlier commit."""
    found = argparse.ArgumentParser(prog=f"./inv bench {name}", description=about)
    found.add_argument("--suite", choices=SUITES, default="trixie")
    found.add_argument("--repeat", type=int, default=repeat)
    found.add_argument("--ssh", action="store_true", help=over_ssh)
    found.add_argument("--beside", metavar="COMMIT", default="", help="also measure this commit, by turns")
    return found


@contextmanager
def measuring() -> Iterator[None]:
    """A block that needs test hosts. Without them, or if a command fails, the program ends with an error."""
    if reason := why_not_built():
        sys.exit(f"error: {reason}")
    try:
        yield
    except CommandFailed as failure:
        sys.exit(f"error: a measured command failed\n\n{failure}")


@dataclass(frozen=True)
class Site:
    """The environment `name` on `host`, whose commands `user` runs in the `clone` on `controller`."""

    host: Host
    controller: Host
    clone: str = CLONE
    name: str = "local"
    user: str = "root"

    @property
    def variables(self) -> str:
        """The path of the environment's variables on the controller."""
        return f"{self.clone}/inventory/group_vars/{self.name}.yml"

    def run(self, words: Sequence[str]) -> Result:
        variables = {**ENVIRONMENT, **({} if self.user == "root" else {"HOME": ssh.HOME, "TERM": "dumb"})}
        return self.controller.run(words, cwd=self.clone, user=self.user, env=variables, seconds=DEADLINE)

    def inv(self, *words: str) -> Result:
        return self.run(["./inv", *words, "--env", self.name])


@contextmanager
def sites(options: argparse.Namespace) -> Iterator[list[Site]]:
    """A site with the working tree, and with `--beside` a second one with that commit."""
    start = _over_ssh if options.ssh else _on_one_host
    with ExitStack() as hosts:
        commits = ["", options.beside] if options.beside else [""]
        yield [hosts.enter_context(start(options.suite, commit)) for commit in commits]


@contextmanager
def _on_one_host(suite: Suite, commit: str) -> Iterator[Site]:
    with Checkout.fresh("bench", suite) as checkout:
        earlier.check_out(commit, checkout.host, CLONE)
        yield Site(checkout.host, checkout.host)


@contextmanager
def _over_ssh(suite: Suite, commit: str) -> Iterator[Site]:
    with ssh.site(suite, ["web1"], label="bench") as site:
        earlier.check_out(commit, site.controller, ssh.CLONE, ssh.USER)
        site.write("inventory/bench.yml", ssh.everything(["web1"], "ops", "bench"))
        yield Site(site.targets["web1"], site.controller, ssh.CLONE, "bench", ssh.USER)
