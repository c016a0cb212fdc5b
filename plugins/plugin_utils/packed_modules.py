"""Makes programs for hosts without Ansible: the watcher, which judges as `doctor` does, and daily backups."""

from __future__ import annotations

import base64
import io
import zipfile
from collections.abc import Iterator
from pathlib import Path

PACKAGE = Path("ansible_collections/rabbitry/stack")
MODULES = "plugins/module_utils"
START = Path(__file__).with_name("packed_start.py")
# What `doctor` judges with. Where only the collection is installed, it is missing and not needed.
DOCTOR = (
    "__init__.py",
    "errors.py",
    "hints.py",
    "doctor/**/*.py",
    "stack/*.py",
    "hosts/__init__.py",
    "hosts/programs.py",
)
JUDGED = "troubleshooting/judged.json"
# Of every file, so that the same code is the same text.
DATE = (2020, 1, 1, 0, 0, 0)


def packed_modules(collection: str, module: str, folder: str) -> str:
    """A Python program with all modules of a collection: it unpacks them into a folder, and runs one."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path_there, path in _files(Path(collection)):
            entry = zipfile.ZipInfo(str(path_there), DATE)
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, path.read_bytes(), zipfile.ZIP_DEFLATED)
    name = ".".join([*PACKAGE.parts, *Path(MODULES).parts, module])
    code = base64.encodebytes(packed.getvalue()).decode()
    return f'{START.read_text(encoding="utf-8")}\n\nstart("{name}", Path("{folder}"), """\n{code}""")\n'


def _files(root: Path) -> Iterator[tuple[Path, Path]]:
    for path in sorted((root / MODULES).rglob("*.py")):
        yield PACKAGE / path.relative_to(root), path
    # Beside the collection in a checkout, beside `ansible_collections` in an installed package.
    places = [folder / "rabbitry" for folder in (root, *root.parents[2:3])]
    packages = [one for one in places if (one / "doctor").is_dir()]
    for package in packages[:1]:
        for path in sorted(path for pattern in DOCTOR for path in package.glob(pattern)):
            yield "rabbitry" / path.relative_to(package), path
        yield Path(JUDGED), root / JUDGED
