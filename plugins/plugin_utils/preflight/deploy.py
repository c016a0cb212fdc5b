"""Checks whether `deploy` is enough for a host, or whether its changes need `up`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ...module_utils.facts.preflight.answer import HostFacts
from .. import fingerprint
from ..fault import Fault
from ..schema.app_keys import DECISIONS, keys_that_need
from ..schema.app_types import App
from ..source.application import Application
from .application import existing_directory

# The sources of an application's code and packages, and its release commands: as keys of an application and
# as variables of its role. `deploy` installs changes of these; their files have checksums of their own.
SOURCES = keys_that_need("source")
SOURCES |= {f"celery_app_{name}" for name in (SOURCES - {"requirements"}) | {"requirements_file"}}
# Options of the deployment itself, which change nothing on the host; the last five are only the role's.
DEPLOY_OPTIONS = keys_that_need("deploy")
DEPLOY_OPTIONS |= {
    f"celery_app_{name}"
    for name in (*DEPLOY_OPTIONS, "despite_failures", "release_seconds", "pair", "run", "later")
}
# Variables whose change does not need `up`.
WITHOUT_UP = SOURCES | DEPLOY_OPTIONS
STACK_WITHOUT_UP = {DECISIONS[name] for name in WITHOUT_UP & DECISIONS.keys()}


def digest_key(application: str) -> str:
    """Return the name under which an application's checksum appears in a host's digest:
    `application:NAME`.
    """
    return f"application:{application}"


def digest_inputs(
    apps: Sequence[App], checksums: Sequence[Any], roles: Sequence[Mapping[str, object]]
) -> dict[str, object]:
    """Return what goes into a host's digest for each application: the checksums of its files, and the
    variables that name its source and packages.

    `checksums` and `roles`, the roles' variables, are in the order of the applications.
    """
    applications = zip(apps, checksums, roles, strict=False)
    return {
        digest_key(app["label"]): [sums, {name: value for name, value in values.items() if name in SOURCES}]
        for app, sums, values in applications
    }


def packages_checksum(source: Application) -> str:
    """A checksum of all that an application's source decides beside its code: packages, Python, Celery."""
    decided = [asdict(source.packages), asdict(source.python), source.celery, source.package]
    return fingerprint.checksum(decided)


def without_sources(values: Mapping[str, Any]) -> dict[str, object]:
    """Return the stack's or a role's variables in `values`, except those that `deploy` can change without
    `up`, such as an application's source.
    """
    remaining = {name: value for name, value in values.items() if name not in WITHOUT_UP | STACK_WITHOUT_UP}
    if entries := remaining.get("stack_apps"):
        remaining["stack_apps"] = [
            {key: value for key, value in entry.items() if key not in WITHOUT_UP} for entry in entries
        ]
    return remaining


def judge(seen: HostFacts, host: str, now: str, application: str, apps: Sequence[App]) -> Iterator[Fault]:
    """Yield a fault when an application cannot be deployed to a host, for example because more than its
    source has changed; `now` is the host's digest by the current inventory.
    """
    if not seen["seal"]:
        message = f"`up` has never completed on host {host}, so nothing can be deployed there"
        if seen["run"]:
            message = (
                f"the last `{seen['run']['verb']}` did not finish on host {host}, so `up` must run first"
            )
        yield Fault(message, "./inv up")
        return
    deployed = next((app for app in apps if app["label"] == application), None)
    digest_parts = [name for name in fingerprint.parts_of(now) if name.startswith(digest_key(""))]
    before, after = _without_applications(seen["seal"]["digest"]), _without_applications(now)
    if digest_key(application) not in digest_parts:
        listed = ", ".join(f"`{name.partition(':')[2]}`" for name in digest_parts)
        yield Fault(f"there is no application `{application}`; known: {listed}", "./inv describe")
    elif deployed and existing_directory(deployed):
        message = f"the application `{application}` exists on host {host} already, as `{deployed['source']}`"
        yield Fault(f"{message}: there is nothing to deploy", "./inv restart")
    elif deployed and deployed["venv"]:
        yield Fault(
            f"the application `{application}` on host {host} runs in `{deployed['venv']}`, an environment "
            "that Rabbitry does not manage: a deployment could not be rolled back",
            "./inv up",
        )
    elif texts := fingerprint.differences(before, after, when=""):
        message = f"more than an application's source was changed for host {host} since the last `up`"
        yield Fault(f"{message}: {', '.join(texts)}", "./inv up")


def digest_after_deploy(seen: HostFacts, now: str, application: str) -> str:
    """Return the digest to record on a host after deploying one application: the digest of the last run, with
    only that application's checksum taken from `now`.
    """
    return fingerprint.with_checksum_from(
        seen["seal"]["digest"] if seen["seal"] else "", now, digest_key(application)
    )


def _without_applications(text: str) -> str:
    """Return a host's digest without the checksums of the applications."""
    return " ".join(part for part in text.split() if not part.startswith(digest_key("")))
