"""Stopping a program of supervisord's, whose API is played by the test."""

from __future__ import annotations

import os
import xmlrpc.client

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services import supervisord
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service


def test_a_program_that_has_just_died_and_is_started_again_is_stopped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    program = {"name": "worker", "statename": "EXITED", "exitstatus": -1, "pid": 0, "spawnerr": ""}

    def call(method, *_):
        if method == "stopProcess" and program["statename"] == "EXITED":
            # supervisord answers its clients first, and then restarts what has exited.
            program.update(statename="STARTING", pid=os.getpid())
            raise xmlrpc.client.Fault(70, "NOT_RUNNING: worker")
        if method == "stopProcess":
            program.update(statename="STOPPED", pid=0)
        return {"getPID": 1, "getAllProcessInfo": [program]}.get(method)

    monkeypatch.setattr(supervisord, "call", call)
    monkeypatch.setattr(supervisord, "wait_while", lambda holds, _: holds() and holds())
    monkeypatch.setattr(supervisord, "_do", lambda *_: None)
    supervisord.Supervisord().stop([Service(name="worker", command=("/bin/true",))])
    assert program["statename"] == "STOPPED"
