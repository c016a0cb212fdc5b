"""Builds the release in an application's image as hosts build theirs; compose/Dockerfile runs it.

`build RECIPE` runs as root while the image is built. `share HOME` runs as the application in a container, and
puts what the project ships in its linked folders into the volume that all of its containers share.
"""

from __future__ import annotations

import json
import shutil
import sys
from functools import partial
from pathlib import Path

from ...host import programs
from ..commands import Place, words_of
from ..error import CannotImportError, DeploymentError, refusal
from ..import_check import account, import_check
from ..manifest import Item, Manifest
from ..shapes import ImageRecipe
from .building import Build, Steps
from .data_folders import DataFolders
from .missing_variables import import_naming_missing_variables

# The volume of the application's data, and the folder of the image with what the build has put there.
DATA, SHIPPED = Path("/var/tmp"), "shipped"
ITEMS = ".rabbitry.json"


def build(recipe: ImageRecipe) -> None:
    """Build the release `<home>/current` in an image, link the paths that it writes to, and leave it
    read-only. Raises DeploymentError.
    """
    home, user, file = Path(recipe["home"]), recipe["account"], recipe["environment_file"]
    release, python, ids = home / "current", home / "venv/bin/python", account(user)
    source = Manifest.of(release).items
    steps = Steps([*map(words_of, recipe["commands"])], recipe["writable"], recipe["collectstatic"])
    imported = partial(import_check, recipe["module"], release, python, user, pools=recipe["pools"])
    work = Build(
        steps,
        Place(release, home / "venv", user, file, int(recipe["seconds"])),
        DataFolders(release, DATA, ids, source),
        partial(import_naming_missing_variables, imported, file, ids),
    )
    try:
        work.run(is_new=True)
    except DeploymentError as error:
        # The import may need the stack's servers; the one in a container decides.
        if work.has_run or not isinstance(error, CannotImportError):
            raise
    # A file that does not compile may be a template.
    programs.run([str(python), "-m", "compileall", "-qq", str(release)], umask=0o022)
    shutil.copytree(DATA, home / SHIPPED, symlinks=True, ignore=shutil.ignore_patterns(".rabbitry*"))
    for path in (home / SHIPPED, *(home / SHIPPED).rglob("*")):
        if not path.is_symlink():
            path.chmod(0o755 if path.is_dir() else 0o644)
    linked = {name: item for name, item in source.items() if (home / SHIPPED / name).exists()}
    (home / SHIPPED / ITEMS).write_text(json.dumps(linked), encoding="utf-8")


def share(home: Path) -> None:
    """Copy the files that the image ships for the application's writable folders into the data volume, by the
    same rules as for the data directory of a host.
    """
    shipped = home / SHIPPED
    items = {name: Item(*item) for name, item in json.loads((shipped / ITEMS).read_bytes()).items()}
    folders = DataFolders(shipped, DATA, {}, items)
    for path in shipped.iterdir():
        if path.is_dir():
            folders.fill(DATA, path.name)
        elif path.name != ITEMS and not (DATA / path.name).exists():
            shutil.copy(path, DATA / path.name)


def main(verb: str, path: str) -> None:
    try:
        if verb == "build":
            build(json.loads(Path(path).read_bytes()))
        else:
            share(Path(path))
    except DeploymentError as error:
        sys.exit(f"{refusal(error)}\nerror: {error.message}")


if __name__ == "__main__":
    main(*sys.argv[1:])
