"""The file last-up.json, by which a command knows without Ansible what the last run has found and read."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, TypedDict, cast

from ..module_utils.host import files

if TYPE_CHECKING:
    from ..module_utils.arguments.release import ReleaseArguments
    from ..module_utils.arguments.rollout import RolloutArguments
    from .reads import Read
    from .schema.app_types import App

NAME, SCHEMA = "last-up.json", 5

# The keys for the digests of a successful run's inputs: of `up`, of `topology`, and of `up` or `deploy`
# without the applications' sources.
Inputs = Literal["inputs", "broker_inputs", "deploy_inputs"]


class DeployRecord(TypedDict):
    """What lets `deploy` give a host new code of an application without Ansible."""

    app: App
    """Only the keys that say how its source is read."""
    checked: App | None
    """The `subject` of preflight/source_checks.py."""
    packages: str
    """A checksum of all that the source decides beside its code."""
    source_variables: dict[str, object]
    """The role's variables that go into the host's digest with the source."""
    release: ReleaseArguments
    rollout: RolloutArguments
    """The arguments of these two modules as the role gives them, without those that differ in each run."""
    inventory_names: dict[str, str]
    """For messages: {variable of the role: the inventory's variable that sets it}."""


class HostRecord(TypedDict):
    """What lets the next `up` see without Ansible that a host is unchanged: the probe's arguments, the
    stack's needs, the host's digest, the facts that went into that, and preflight's warnings.
    """

    asked: Mapping[str, object]
    wanted: Mapping[str, Any]
    digest: str
    system: list[object]
    warnings: Sequence[str]
    until: float
    """The time at which a certificate of the host is to be renewed."""
    deploys: dict[str, DeployRecord]
    """By the labels of the applications whose files are copied from a folder."""


class RunRecord(TypedDict, total=False):
    """The content of the file. Preflight writes it anew in each run, and the command adds Inputs."""

    schema: int
    run: str
    hosts: dict[str, HostRecord]
    sources: list[str]
    """The folders of the applications."""
    excludes: list[tuple[str, Sequence[str]]]
    """Each of these folders, with the patterns of the files that stay out of its release."""
    unsent: list[str]
    """The paths in these folders that did not count for the digests."""
    files: int
    """The number of files in the largest source."""
    read: Read
    """What preflight has read on the controller."""
    inputs: str
    broker_inputs: str
    deploy_inputs: str


def read(state: Path) -> RunRecord:
    """The record in the state folder; {} if there is none that this version has written."""
    record = cast(RunRecord, files.json_or_empty(state / NAME))
    return record if record.get("schema") == SCHEMA else {}


def write(state: Path, record: RunRecord) -> None:
    """Save the record, which has passwords, for its owner alone."""
    files.write(state / NAME, json.dumps({**record, "schema": SCHEMA}, default=str).encode(), 0o600)
