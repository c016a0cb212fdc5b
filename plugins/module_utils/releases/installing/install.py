"""Installs a release beside the earlier ones: unpacks, imports, runs its commands, and switches to it."""

from __future__ import annotations

import os
import shlex
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ...arguments.release import ReleaseArguments
from ...host.layout import SAMPLE_MODULE
from ...messages.masking import masked
from ...records.changes import removal
from ...records.ledger import Ledger
from ...records.release_note import Note
from ...services import supervisor
from ...services.environment_file import secrets_in
from ...stack.model_settings import is_own_backend, replaced_backend
from .. import history, manifest, permissions, privacy, repair, restore, sharing, transfer
from ..commands import Place, command_hashes, name_of, run_all, run_due, words_of
from ..error import ServersNeededError
from ..import_check import Imported, account, import_check, trial_words, unconsumed_queue_warnings
from ..manifest import Manifest
from ..origin import origin_of
from ..refusals import refuse_addresses, refuse_development
from ..side_by_side import VersionedDirectory, switch, target
from . import release_files
from .building import Build, Steps, is_collectstatic
from .data_folders import DataFolders, make_missing
from .in_use import check_programs, conditions, has_passed, try_in_use
from .missing_variables import import_naming_missing_variables


def environment_link(params: ReleaseArguments) -> str:
    """The path that the application's link `venv` must point to: a relative one for a virtual environment
    that Rabbitry has built, else an absolute one.
    """
    path = Path(params["venv"])
    is_built = not path.is_absolute() or path.parent == Path(params["home"]) / "venvs"
    return f"venvs/{path.name}" if params["venv"] and is_built else params["venv"]


def environment_of(params: ReleaseArguments) -> Path:
    return Path(params["home"]) / (environment_link(params) or "venv")


def compile_bytecode(path: Path, params: ReleaseArguments) -> None:
    """Compile those modules of a release that lack bytecode, since its services cannot write to it."""
    python = environment_of(params) / "bin" / "python"
    if python.exists():
        found = (
            f"{top}/{name}\n" for top, _, names in os.walk(path) for name in names if name.endswith(".py")
        )
        # A file that does not compile may be a template; errors in real modules show in the import check.
        words, modules = (
            [str(python), "-m", "compileall", "-qq", "-i", "-"],
            "".join(found).encode(errors="replace"),
        )
        subprocess.run(
            words, input=modules, cwd="/", capture_output=True, umask=0o022, timeout=120, check=False
        )


def trial_run(
    releases: VersionedDirectory, params: ReleaseArguments, trial: list[str], ledger: Ledger
) -> tuple[Imported, bool]:
    """Build the release, import the application from it as a test, and record that this worked. `trial`
    identifies the conditions of that import: environment, module, account and variables.

    Returns the import, and whether the release was changed. After a failure a new release is removed, and
    another one is as it was.
    """
    digest, ids = params["digest"], account(params["user"])
    path, note = Path(params["existing"] or releases.path(digest)), releases.note(digest)
    try_import = partial(
        import_naming_missing_variables,
        partial(_import_application, params, path),
        params["environment_file"],
        ids,
    )
    if not digest:
        imported = try_import()
        refuse_addresses(params["module"], imported.addresses)
        is_new = target(releases.home, "current") != params["existing"]
        return replace(
            imported, notes=imported.notes + (_broker_notes(imported, Note()) if is_new else [])
        ), False
    recorded = Manifest.read(releases.records(digest)) or Manifest.of(path)
    old = repair.in_use(releases)
    before = Manifest.read(releases.records(old)) if old not in ("", digest) else None
    data = Path(params["data"]) if params["data"] else None
    folders = DataFolders(
        path, data, ids, recorded.items, releases.path(old), before.items if before else None
    )
    commands = [words_of(command) for command in params["build_commands"]]
    steps = Steps(commands, params["writable"], params["collectstatic"], bool(params["programs"]))
    facts = note or Note(used=False, named_by_manifest=True)
    build = Build(steps, _place(params, path), folders, try_import, facts.built or [])
    try:
        imported = build.run(is_new=note is None)
        refuse_addresses(params["module"], imported.addresses)
    except BaseException:
        if note is None:
            releases.discard(digest)
        elif differences := recorded.differences(path, added=True):
            restore.put_back(releases, digest, recorded, differences, ids.get("group", -1))
        raise
    is_built = bool(build.linked or build.has_run or recorded.differences(path, added=True))
    if is_built:
        built = restore.record_built(releases, digest, recorded, ledger)
        if (
            build.has_run
            and old != digest
            and (base := sharing.BaseRelease.in_use(releases, ids, params["public"]))
        ):
            base.replace_copies(path, built)
        compile_bytecode(path, params)
    if build.has_run:
        repair.outdate_services(releases, digest, ledger)
    static = (imported.writes.get("static") or {}).get("root", "")
    public = privacy.public_paths(releases, digest, params["public"], static)
    build.notes += _broker_notes(imported, note or releases.facts(old or digest))
    releases.complete(
        digest,
        used=facts.used,
        tried=[*facts.tried, trial][-10:],
        report=imported.report,
        built=build.done,
        collected=build.collected,
        uncollected=build.uncollected,
        folders=sorted({*facts.folders, *(folder for folder in build.linked if (path / folder).is_dir())}),
        domain=imported.writes.get("domain", ""),
        import_seconds=imported.seconds,
        public=public,
        named_by_manifest=facts.named_by_manifest,
    )
    permissions.correct(releases, digest, ids, ledger)
    for earlier in privacy.too_open(releases, params["public"]):
        releases.complete(earlier, public=public)
        permissions.correct(releases, earlier, ids, ledger)
    if note is None:
        repair.outdate_services(releases, digest, ledger)
    in_use = releases.note(old) if old else None
    follows_own_code = in_use and SAMPLE_MODULE not in (in_use.tried or [[]])[-1]
    if ids and note is None and params["module"] != SAMPLE_MODULE and not follows_own_code:
        # No import shows what a task will write, and a task may hide its PermissionError.
        message = (
            "the deployed code is read-only: list the folders that tasks write to in `stack_app_writable`"
        )
        build.notes.append({"message": message, "hint": ""})
    return replace(imported, notes=[*imported.notes, *build.notes]), is_built


def _stop_former_beat(releases: VersionedDirectory, module: str, tasks: set[str], ledger: Ledger) -> None:
    """Stop the beat of an application with another `module` and none of the `tasks`: no worker runs those."""
    note = releases.facts(old) if (old := repair.in_use(releases)) else Note()
    if note.tried and module not in note.tried[-1] and tasks.isdisjoint((note.report or {}).get("tasks", ())):
        link, entries = f"{releases.home}/current", supervisor.recorded(root=ledger.root).values()
        for entry in (
            one for one in entries if one["name"].startswith("stack-beat") and link in one["watch"]
        ):
            supervisor.control(entry["supervisor"]).stop([supervisor.service_of_entry(entry)])


def _broker_notes(imported: Imported, earlier: Note) -> list[dict[str, str]]:
    """A note if the workers get another broker than the project's, unless an `earlier` import had it."""
    before, now = (
        (report or {}).get("project", {}).get("old_broker") for report in (earlier.report, imported.report)
    )
    message = (
        f"the workers do not use the broker {now}: producers outside the stack need the address that `./inv "
        "env` prints"
    )
    return [{"message": message, "hint": ""}] if now and now != before else []


def _import_application(params: ReleaseArguments, release: Path, environment_file: str) -> Imported:
    if not params["module"]:
        return Imported()
    python = environment_of(params) / "bin" / "python"
    words = trial_words(params["pools"], has_beat=params["beat"], is_before_servers=params["before_servers"])
    imported = import_check(params["module"], release, python, params["user"], environment_file, words)
    origin = origin_of(params.get("origin"))
    refuse_development(params["module"], imported.development, params["allow_development"], origin)
    return imported


def _place(params: ReleaseArguments, release: Path) -> Place:
    account_and_limit = params["user"], params["environment_file"], params["command_seconds"]
    return Place(release, environment_of(params), *account_and_limit)


def converge(params: ReleaseArguments, check: bool) -> dict[str, Any]:
    """Install the release that `params` describe, and switch to it.

    With `"needed": True` in the result, the caller has to send what the `offer` lacks and call again. With
    `"needs_servers": True` it has to call again once the servers run. A release with a result backend of its
    own is, with `keeps_backend`, only imported: the caller calls again with variables that leave it that.
    """
    releases, digest = VersionedDirectory(Path(params["home"]), "release"), params["digest"]
    is_there = releases.note(digest) is not None
    # Only `up` keeps an earlier kind of name, so that `deploy` gives old and new hosts the same one.
    earlier = (
        running["earlier"] if not params["again"] and (running := history.in_use(params["home"])) else []
    )
    is_lacking = not restore.recorded_whole(releases, digest) if is_there else bool(earlier) or not check
    if digest and is_lacking and not params["archive"]:
        return {"changed": False, "needed": True, "offer": transfer.offer(releases.home), "earlier": earlier}
    ledger = Ledger(params["owner"])
    found, notes = release_files.undo_changes(releases, params, ledger, lacks_records=is_lacking, check=check)
    changes = [manifest.sentence(releases.path(name), differences) for name, differences in found.items()]
    for name in () if check else found:
        compile_bytecode(releases.path(name), params)
        permissions.correct(releases, name, account(params["user"]), ledger)
    result = _install(
        params, check, [name for name in (repair.in_use(releases), digest) if name not in found]
    )
    if changes:
        diff = result.get("diff", {"before": "", "after": ""})
        diff["before"] += "".join(f"{change}\n" for change in changes)
        result |= {"changed": True, "diff": diff, "notes": [*notes, *result.get("notes", [])]}
    return result


def _install(params: ReleaseArguments, check: bool, intact: Sequence[str]) -> dict[str, Any]:
    home, digest = Path(params["home"]), params["digest"]
    releases = VersionedDirectory(home, "release")
    note = releases.note(digest) if digest else None
    old_links = target(home, "current"), target(home, "venv")
    new_links = params["existing"] or f"releases/{digest}", environment_link(params) or old_links[1]
    target_links = new_links if params["switch"] else old_links
    is_refused = (
        digest
        and old_links != new_links
        and history.Release(digest, Path(new_links[1]).name) in history.History(home).refused
    )
    if is_refused and not params["again"]:
        digests = {"digest": Path(old_links[0]).name, "venv": Path(old_links[1]).name}
        return {**try_in_use(params, check, "./inv deploy"), "path": str(home / old_links[0]), **digests}
    # A release is imported once for each environment and its variables, and each command runs once. An
    # existing directory is always checked, as its files may have changed.
    trial, facts = conditions(params, new_links[1]), note or Note()
    trials, report = facts.tried, facts.report or {}
    # The note has the report of the last import alone.
    tried = has_passed(trial, trials[-1:]) and None not in (facts.report, facts.built)
    # A site needs its static files, and what was in their way may be gone.
    tried = tried and not (params["programs"] and facts.uncollected)
    # So may the reason why an address could not be used.
    addresses = report.get("project", {}).get("addresses", ())
    tried = tried and not any(address["error"] for address in addresses)
    # The import tells which static files stay public.
    closes = bool(digest and privacy.too_open(releases, params["public"]))
    tried = tried and not closes
    commands = [words_of(command) for command in params["commands"]]
    hashes = command_hashes(trial[0], commands)
    pending = [words for words, checksum in zip(commands, hashes, strict=True) if checksum not in facts.ran]
    if params["existing"] and old_links == new_links:
        pending = []
    result: dict[str, Any] = {
        # Importing it again with other variables is not a change.
        "changed": old_links != target_links
        or not (params["existing"] or any(earlier[:3] == trial[:3] for earlier in trials))
        or bool(pending)
        or closes,
        "path": str(home / new_links[0]),
        "digest": digest,
        "venv": Path(new_links[1]).name,
        "report": report,
    }
    if result["changed"]:
        shown = masked([shlex.join(words) for words in pending], secrets_in(params["environment_file"]))
        result["diff"] = {"before": _links(*old_links), "after": _links(*target_links, *shown)}
    is_due = result["changed"] or params["existing"] or not tried
    result["changed"] |= bool(digest) and history.has_other_commit(home, origin_of(params.get("origin")))
    surplus = [] if result["changed"] or old_links != new_links else history.surplus(home, params["keep"])
    if surplus:
        result |= {
            "changed": True,
            "diff": {"before": "".join(f"release: {one}\n" for one in surplus), "after": ""},
        }
    if check:
        return result
    check_programs(params["programs"], environment_of(params))
    ledger = Ledger(params["owner"])
    if params["data"]:
        make_missing(Path(params["data"]), facts.folders, account(params["user"]))
    if note is not None:
        _record_origin(params, ledger)
    if is_due:
        with releases.locked(ledger), sharing.relinking(releases, intact):
            if digest and note is None:
                release_files.create(releases, params, ledger)
                compile_bytecode(releases.path(digest), params)
                _record_origin(params, ledger)
            if not tried:
                try:
                    imported, is_built = trial_run(releases, params, trial, ledger)
                except ServersNeededError:
                    ledger.save()
                    return {**result, "changed": False, "needs_servers": True, "report": {}}
                consumed = params["queues"]
                queue_notes = (
                    unconsumed_queue_warnings(params["module"], imported.queues, consumed) if consumed else []
                )
                result |= {
                    "notes": imported.notes + queue_notes,
                    "report": imported.report,
                    "import_seconds": imported.seconds,
                    "changed": result["changed"] or is_built,
                }
            replaced = replaced_backend(result["report"].get("added", {}))
            if params["keeps_backend"] and is_own_backend(replaced):
                ledger.save()
                # The next import has the other notes again, and not that on the backend.
                notes = [note for note in result.get("notes", []) if not note["hint"]]
                return {**result, "notes": notes}
            if pending:
                place = _place(params, home / new_links[0])
                if digest:
                    # The build has run it, and it could not write to the sealed release.
                    is_collected = releases.facts(digest).collected
                    due = [words for words in pending if not (is_collected and is_collectstatic(words))]
                    run_due(releases, digest, due, place, ledger)
                    ran = list(dict.fromkeys([*facts.ran, *hashes]))
                    releases.complete(digest, ran=ran, commands=[*map(name_of, commands)])
                else:
                    run_all(pending, place)
            if params["switch"]:
                _stop_former_beat(releases, params["module"], {*result["report"].get("tasks", ())}, ledger)
                switch_links(home, target_links, ledger)
    if surplus or (is_due and params["switch"]):
        result["remarks"] = removal(ledger.owner, history.prune(home, params["keep"], ledger))
    if digest:
        releases.record(digest, ledger)
    ledger.save()
    return result


def _record_origin(params: ReleaseArguments, ledger: Ledger) -> None:
    if params.get("origin"):
        home = Path(params["home"])
        pair = history.Release(params["digest"], Path(environment_link(params) or target(home, "venv")).name)
        history.record_origin(home, pair, origin_of(params["origin"]), ledger)


def _links(release: str, venv: str, *commands: str) -> str:
    return f"current: {release}\nvenv: {venv}\n" + "".join(f"runs: {command}\n" for command in commands)


def switch_links(home: Path, links: tuple[str, str], ledger: Ledger) -> None:
    """Point an application's links `current` and `venv` to the two paths in `links`, and add that to its
    history of deployments if Rabbitry has built both the release and the environment.
    """
    release, venv = (Path(target) for target in links)
    if str(release.parent) == "releases" and str(venv.parent) in ("venvs", "."):
        history.put(history.History(home), history.Release(release.name, venv.name), ledger)
        return
    if str(release.parent) == "releases":
        VersionedDirectory(home, "release").complete(release.name, used=True)
    switch(home, "venv", links[1], ledger)
    switch(home, "current", links[0], ledger)
