"""Finds out whether only an application's code has changed since the last `up` or `deploy`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import cast

from ansible_collections.rabbitry.stack.plugins.plugin_utils import fingerprint, run_record
from ansible_collections.rabbitry.stack.plugins.plugin_utils.collection import COLLECTION
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import deploy, source_checks
from ansible_collections.rabbitry.stack.plugins.plugin_utils.run_record import DeployRecord
from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack_types import StackVariables
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.application import Application, sources

from rabbitry.stack.environment import Environment


@dataclass(frozen=True)
class CodeChange:
    """An application's `source` as it is now. `records` has by host what preflight has recorded for it, and
    `digests` each host's digest once it has that source. `warnings` are about the source.
    """

    source: Application
    records: dict[str, DeployRecord]
    digests: dict[str, str]
    warnings: list[str]

    def remember(self, environment: Environment) -> None:
        """Record that the hosts have the new source."""
        recorded = run_record.read(environment.state)
        for host, digest in self.digests.items():
            recorded["hosts"][host]["digest"] = digest
        run_record.write(environment.state, recorded)


def find(environment: Environment, label: str) -> CodeChange | None:
    """Read the source of the application `label`. None if it has a fault, needs other packages than the hosts
    have, or was not recorded alike for all hosts.
    """
    hosts = run_record.read(environment.state)["hosts"]
    records = {name: host["deploys"][label] for name, host in hosts.items() if label in host["deploys"]}
    if not records or records.keys() != hosts.keys():
        return None
    first = next(iter(records.values()))
    if any(
        (record["app"], record["packages"]) != (first["app"], first["packages"])
        for record in records.values()
    ):
        return None
    stack = cast(StackVariables, {"stack_state_dir": str(environment.state)})
    source = sources(first["app"], stack, str, COLLECTION)
    if source.faults or deploy.packages_checksum(source) != first["packages"]:
        return None
    subjects = {repr(record["checked"]): record["checked"] for record in records.values()}
    checks = [source_checks.judge(subject, source) for subject in subjects.values()]
    if any(faults for faults, _ in checks):
        return None

    def digest(host: str) -> str:
        parts = deploy.digest_inputs([first["app"]], [source.checksums], [records[host]["source_variables"]])
        return fingerprint.with_checksum_from(
            hosts[host]["digest"], fingerprint.compose(parts), deploy.digest_key(label)
        )

    return CodeChange(
        source,
        records,
        {host: digest(host) for host in hosts},
        [text for _, texts in checks for text in texts],
    )
