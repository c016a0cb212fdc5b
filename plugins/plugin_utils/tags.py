"""Narrows a run of `site` to the parts that `--tags` and `--skip-tags` select, and records what is left."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from ..module_utils.stack.groups import APPLICATION, PROGRAMS, ROLES
from . import fingerprint
from .collection import COLLECTION
from .fault import Fault
from .preflight import roles
from .preflight.facts import Work
from .stack import brokers

if TYPE_CHECKING:
    from .inventory.resolve import Vars
    from .preflight.probed_host import ProbedHost

# {tag: the role that it selects}
TAGS = {
    "rabbitmq": "rabbitmq",
    "redis": "redis",
    "app": APPLICATION,
    "workers": "celery_worker",
    "beat": "celery_beat",
    "flower": "flower",
}
UNTAGGED = {*ROLES, *roles.ALWAYS} - {*TAGS.values()}
# In a host's digest instead of a checksum, so that the next run finds that part changed.
NOT_APPLIED = "not-applied"
SITE = ("rabbitry.stack.site", str(COLLECTION / "playbooks/site.yml"))


class NarrowedWork(Work):
    """What a run with tags has to do on a host, for the fact `rabbitry`."""

    excluded: list[str]
    """The roles that the tags leave out."""
    left: list[str]
    """Those of them that have work on the host."""
    owners: list[str]
    """The ledgers whose services the run waits for."""
    keeps_former: bool
    """Whether Redis has to accept its former login too, because clients are left out."""


def shared_tag(run: Collection[str], skip: Collection[str]) -> str:
    """Return the tag with which a play runs whenever `--tags` (`run`) and `--skip-tags` select any part.

    With `always` it would also run when a user's playbook that imports `site` selects something else.
    """
    return next((tag for tag in TAGS if tag in run and tag not in skip), "all")


def excluded_roles(run: Collection[str], skip: Collection[str], of_task: Collection[str]) -> set[str]:
    """Return the roles that `--tags` (`run`) and `--skip-tags` (`skip`) leave out of `site`.

    `of_task` are the tags of one of its tasks, with those that a user's playbook has given to all of `site`.
    """
    own = {*of_task} - {*TAGS, "all"}
    is_whole = "all" in run or any(tag in run or "tagged" in run for tag in own)
    has_every_tag = is_whole or "tagged" in run
    excluded = {role for tag, role in TAGS.items() if tag in skip or not (has_every_tag or tag in run)}
    return excluded if is_whole else excluded | UNTAGGED


def judge_options(playbooks: Sequence[str], run: Collection[str], skip: Collection[str]) -> list[Fault]:
    """Return faults for `--tags` (`run`) and `--skip-tags` (`skip`) that select no part of the `playbooks` on
    the command line. A user's playbook that imports ours may use tags of its own.
    """
    named = sorted({*run, *skip} - ({"all"} - {*skip}))
    paths = [name if name.startswith("rabbitry.stack.") else str(Path(name).resolve()) for name in playbooks]
    if not named or not all(
        path.startswith(("rabbitry.stack.", f"{COLLECTION}/playbooks/")) for path in paths
    ):
        return []
    if others := [name for name, path in zip(playbooks, paths, strict=True) if path not in SITE]:
        message = f"the playbook `{others[0]}` has no tags, so `{','.join(named)}` selects no part of it"
        return [Fault(message, "run it without `--tags` and `--skip-tags`; only `site` has tags")]
    hint = f"ansible-playbook {playbooks[0]} --list-tags"
    if unknown := [tag for tag in named if tag not in TAGS]:
        return [Fault(f"`site` has no tag `{tag}`; known: {', '.join(TAGS)}", hint) for tag in unknown]
    if "all" not in run and {*run} <= {*skip}:
        return [Fault(f"`--skip-tags` leaves nothing of `--tags {','.join(sorted(run))}`", hint)]
    return []


@dataclass(frozen=True, kw_only=True)
class Selection:
    """The roles that tags have `excluded`, on a `host` whose last run has left the digest `before`.

    `ledgers` are the owners of the host's ledgers, and `apps` the names of the applications.
    """

    excluded: Collection[str]
    host: str
    before: str
    ledgers: Collection[str]
    apps: Sequence[str]
    declares: bool = False
    """Whether the host declares the queues in a managed broker."""
    changes_login: bool = False
    """Whether Redis gets another password, or begins or ceases to need one."""
    is_contained: bool = False

    def narrow(self, work: Work) -> NarrowedWork:
        """Return the `work` of a whole run without the excluded roles, which its digest marks."""
        changed = self._changed(work)
        left = [role for role in changed if role in self.excluded]
        chosen = [role for role in changed if role not in self.excluded]
        has_workers = "celery_worker" not in self.excluded
        in_turn = work["in_turn"] and has_workers and any(map(_is_of_application, chosen))
        # The role celery_app replaces the workers in turn; if it is left out, with the release in use.
        wanted = {*chosen, *((APPLICATION, "celery_worker") if in_turn else ())} - {*left}
        here = [role for role in work["roles"] if role in wanted]
        departed = [owner for owner in work["departed"] if _role_of(owner) not in self.excluded]
        untagged = sorted(roles.ALWAYS - {*self.excluded})
        keeps_former = self.changes_login and "redis" in here
        owners = [role for role in (*here, *untagged) if role not in PROGRAMS]
        owners += [
            f"{role}-{name}" if name else role for role in here if role in PROGRAMS for name in self.apps
        ]
        return {
            **work,
            "stale": work["stale"] and bool(chosen or departed or untagged),
            "digest": _marked(work["digest"], [*left, *(["redis"] if keeps_former else [])]),
            "roles": here,
            "departed": departed,
            "in_turn": in_turn,
            "excluded": sorted(self.excluded),
            "left": left,
            "owners": owners,
            "keeps_former": keeps_former,
        }

    def faults(self, work: NarrowedWork) -> list[Fault]:
        """Return a fault if the selected parts cannot be applied without others."""
        if self.is_contained:
            return [Fault("a stack in containers is started whole, so tags select no part of it", "./inv up")]
        needed = []
        if any(role in PROGRAMS for role in work["roles"]):
            missing = {APPLICATION, "rabbitmq", "redis"} - {*map(_role_of, self.ledgers)}
            missing -= {"rabbitmq"} if self.declares else set()
            needed = [role for role in work["left"] if role in missing]
        message = f"`{_tags(needed)}` cannot be left out on host {self.host}: it was never set up there"
        return [Fault(message, f"add `{_tags(needed)}` to your tags, or run without tags")] if needed else []

    def warnings(self, work: NarrowedWork) -> list[str]:
        """Return warnings about what a run without tags still has to do."""
        left = _tags(work["left"])
        found = [f"changes of `{left}` are not applied"] if left else []
        found += (
            ["Redis, unless it restarts, also accepts its old credentials"] if work["keeps_former"] else []
        )
        return [f"host {self.host}: {text} until a run without tags" for text in found]

    def _changed(self, work: Work) -> list[str]:
        """The roles that have work of their own on the host."""
        changed = roles.with_work(self.before, work["digest"], work["drifting"]) if work["stale"] else set()
        # Nothing has changed in a run with `rabbitry_full`.
        is_drawn_in = work["in_turn"] and any(map(_is_of_application, changed))
        found = [
            role
            for role in work["roles"]
            if role in changed or not (is_drawn_in and _is_of_application(role))
        ]
        return found + (["rabbitmq"] if self.declares and "rabbitmq" in changed else [])


def narrowed(
    host: ProbedHost, work: Work, given: Vars, of_task: Collection[str]
) -> tuple[Work, list[Fault], list[str]]:
    """Return the `work` on a host that the run's tags select, with faults and warnings.

    `given` are the variables of preflight's task, and `of_task` its tags.
    """
    excluded = excluded_roles(given["ansible_run_tags"], given["ansible_skip_tags"], of_task)
    if not excluded or not given.get("rabbitry_by_tags"):
        return work, [], []
    seal, redis = host.facts["seal"], host.role_variables[0]
    has_former = redis.get("redis_former_password", "") not in ("", redis.get("redis_password"))
    selection = Selection(
        excluded=excluded,
        host=host.target.host,
        before=seal["digest"] if seal and not host.facts["run"] else "",
        ledgers=host.facts["ours"],
        apps=[app["name"] for app in host.apps],
        declares="brokers" in brokers.managed_groups(host.stack) and "workers" in host.target.own_groups,
        changes_login=has_former or bool(redis.get("redis_default_login_changes")),
        is_contained=bool(host.engine),
    )
    selected = selection.narrow(work)
    # The second check of a run is only for the host's record.
    if "rabbitry_refit" in given:
        return selected, [], []
    return selected, selection.faults(selected), selection.warnings(selected)


def _marked(digest: str, left: Collection[str]) -> str:
    """Return a digest that differs from each real one for the roles `left`, and for those without a tag."""
    marks = [roles.DECISIONS, *(f"{roles.DECISIONS}:{role}" for role in left)]
    parts = fingerprint.parts_of(digest)
    # A later run for one project keeps the checksums of the others' sources.
    marks += [part for part in parts if part.startswith("application:") and APPLICATION in left]
    return " ".join(
        f"{name}={value}" for name, value in sorted((parts | dict.fromkeys(marks, NOT_APPLIED)).items())
    )


def _is_of_application(role: str) -> bool:
    return role == APPLICATION or role in PROGRAMS


def _role_of(owner: str) -> str:
    return owner.partition("-")[0]


def _tags(of_roles: Collection[str]) -> str:
    return ",".join(tag for tag, role in TAGS.items() if role in of_roles)
