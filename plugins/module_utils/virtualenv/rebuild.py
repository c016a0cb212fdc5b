"""Builds an environment again whose packages were changed by hand, while its services go on running."""

from __future__ import annotations

import shutil
from dataclasses import replace

from ..host import files, trees
from ..records.ledger import Ledger
from ..records.release_note import NOTE
from ..releases import manifest, repair
from ..releases.error import DeploymentError
from ..releases.manifest import Difference, Manifest
from ..releases.side_by_side import VersionedDirectory
from . import build, contents, kept, pythons, uv
from .build import Recipe


def confirm(environments: VersionedDirectory, digest: str, began: float, ledger: Ledger) -> None:
    """Record in its manifest that the virtual environment `digest` had no changed files at the time
    `began`.
    """
    recorded = Manifest.read(environments.records(digest)) or Manifest.of(environments.path(digest))
    replace(recorded, verified=began).save(repair.make_records(environments, digest, ledger))


def rebuild(
    environments: VersionedDirectory,
    digest: str,
    differences: list[Difference],
    recipe: Recipe,
    program: uv.Uv,
    ledger: Ledger,
) -> dict[str, str]:
    """Replace the virtual environment `digest`, whose files were changed by hand (`differences`), by a new
    one with the same package versions, built by uv (`program`). Returns a {message, hint} about that.

    If that fails, the environment stays as it is. That is a DeploymentError for the environment of `recipe`,
    and only a note for another one, which must not hinder its own replacement.
    """
    path, recorded = environments.path(digest), Manifest.read(environments.records(digest))
    changed = {difference.name for difference in differences if difference.how == manifest.CHANGED}
    # The path is in the scripts. With the same length it can be replaced there.
    new = path.with_name(f".{digest[1:]}")
    trees.delete(new)
    try:
        # An edit of a file that is linked to uv's cache has changed the cache too.
        if shared := contents.owners(path, {name for name in changed if (path / name).lstat().st_nlink > 1}):
            program.run("cache", "clean", "--quiet", *shared)
        build.fill(new, _same_versions(environments, digest, recipe), program)
        for script in (new / "bin").iterdir():
            if not script.is_symlink() and script.is_file() and bytes(new) in (text := script.read_bytes()):
                files.write(script, text.replace(bytes(new), bytes(path)), script.stat().st_mode & 0o777)
        rebuilt = Manifest.of(new)
        packages = {name for name in (recorded or Manifest.of(path)).items if name.endswith(".dist-info")}
        if recipe.digest != digest and (lacking := sorted(packages - rebuilt.items.keys())):
            raise DeploymentError(f"its lock does not name `{lacking[0].rpartition('/')[2]}`")
        additions = [
            difference
            for difference in (recorded or rebuilt).differences(path, added=True)
            if difference.how == manifest.ADDED
        ]
        note = repair.set_aside(environments, digest, sorted({*differences, *additions}), ledger)
        # With its time, by which old environments are removed.
        shutil.copy2(path / NOTE, new / NOTE)
        files.flush_filesystems(new)
        repair.outdate_services(environments, digest, ledger)
        old = environments.move_away(digest)
        new.rename(path)
    except BaseException as error:
        trees.delete(new)
        if digest == recipe.digest or not isinstance(error, DeploymentError):
            raise
        changes = manifest.sentence(path, differences)
        message = f"{changes}, and that environment cannot be built again: {error}"
        return {"message": message, "hint": "./inv deploy", "kind": "needs_deploy"}
    rebuilt.save(repair.make_records(environments, digest, ledger))
    repair.outdate_services(environments, digest, ledger)
    environments.remove(old, ledger)
    return note


def _same_versions(environments: VersionedDirectory, digest: str, recipe: Recipe) -> Recipe:
    """A recipe that builds the virtual environment `digest` again with the package versions that it had;
    `recipe` is the application's present one.
    """
    lock = contents.lock_text(environments.path(digest))
    if recipe.digest == digest:
        if recipe.own:
            lock = kept.preferred(recipe.lock, environments.path(digest), only_its_own=True)
        return (
            replace(recipe, lock=lock)
            if (recipe.own or recipe.requirements or recipe.install) and lock
            else recipe
        )
    if not lock:
        raise DeploymentError("its lock file is missing")
    version = environments.facts(digest).python or recipe.version
    python = recipe.python
    if version != recipe.version:
        python = pythons.choose(environments.home, version, pythons.Wish()).path
    return Recipe(lock="", requirements="", python=python, version=version, own=lock)
