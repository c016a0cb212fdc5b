"""Renews the mark by which hosts know that a command is at work, and removes it after a failure."""

from __future__ import annotations

import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import chain, repeat
from typing import Literal

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run
from ansible_collections.rabbitry.stack.plugins.module_utils.records.current_run import LEASE, RENEWAL
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_owner

from rabbitry.ansible import logins, process, ssh_login
from rabbitry.controller import programs, sudo
from rabbitry.errors import StackError
from rabbitry.stack.environment import Environment

# Those of the module `seal`.
State = Literal["renewed", "free"]


def mark(
    environment: Environment, hosts: Sequence[str], state: State, secret: str | None, *, is_here: bool
) -> dict[str, str]:
    """Update the mark of this command on `hosts`. On a host that does not answer, the mark expires.

    Returns {host: what it is waiting for}, since a running task cannot tell that.
    `is_here` says that the stack is on this machine alone; `secret` is the password that the user has typed.
    """
    # No verb: the mark of a deployment that has failed stays for the next one.
    who = {"verb": "", **run_owner.of_this_run(environment.state)}
    call = Call.of(current_run.renew if state == "renewed" else current_run.leave, who=who)
    waiting: dict[str, str] = {}

    def hear(name: str, answer: programs.Answer) -> None:
        with suppress(HintedError):
            if text := call.result(answer.output, answer.errors):
                waiting[name] = text

    if is_here:
        for login in logins.known(environment).values():
            sudo.offer(login.password)
        words, stdin = call.local()
        argv, password = sudo.unattended([sys.executable, *words])
        hear(hosts[0], programs.run(argv, stdin=password + stdin, timeout=LEASE))
        return waiting
    by_ansible = []

    def mark_host(name: str) -> None:
        with suppress(StackError):
            way = ssh_login.way(environment, name)
            if way.is_by_ansible:
                by_ansible.append(name)
            else:
                words, stdin = call.packed()
                argv = way.command([*way.python, *words])
                hear(name, programs.run(argv, stdin=way.stdin + stdin, timeout=LEASE))

    with ThreadPoolExecutor(ssh_login.LOGINS_AT_ONCE) as pool:
        list(pool.map(mark_host, hosts))
    if by_ansible:
        options = ["--module-name=rabbitry.stack.seal", f"--args=state={state}"]
        process.ad_hoc(environment, by_ansible, options, secret, LEASE)
    return waiting


@contextmanager
def renewing(renew: Callable[[], object]) -> Iterator[None]:
    """Call `renew` at intervals until the block ends, which waits for a call in progress.

    A call that fails is made up for by the next. The first ones come sooner, so that the user soon hears of a
    host that is waiting.
    """
    ended = threading.Event()
    pauses = chain([RENEWAL / 3] * 3, repeat(RENEWAL))

    def keep_renewing() -> None:
        while not ended.wait(next(pauses)):
            with suppress(StackError):
                renew()

    thread = threading.Thread(target=keep_renewing, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
