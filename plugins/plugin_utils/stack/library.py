"""The files of `<home>/lib`, which run in an application's Python, and which services import them."""

from __future__ import annotations

from pathlib import Path

COLLECTION = Path(__file__).absolute().parents[3]
FOLDER = COLLECTION / "roles/celery_app/files/lib"
# {name in lib: file of module_utils}. These import only the standard library.
SHARED = {
    "rabbitry_beat_command.py": "checks/beat_command.py",
    "rabbitry_keys.py": "redis/keys.py",
    "rabbitry_masking.py": "messages/masking.py",
    "rabbitry_record_format.py": "outcomes/record_format.py",
}
IMPORTED_BY_LOADER = ("rabbitry_patches.py", "rabbitry_sending.py")
# A change of any other file restarts workers and Flower too.
ONLY_FOR_BEAT = tuple(
    f"rabbitry_{name}.py" for name in ("beat", "beat_command", "entries", "redbeat", "schedule")
)


def sources() -> dict[str, Path]:
    """Return the Python files that go into an application's `lib` on a host, as {file name: its path in the
    collection}, in the order in which they are written.

    A process may start while they are written, so those that others import come first.
    """
    shared = {name: COLLECTION / "plugins/module_utils" / path for name, path in SHARED.items()}
    own = sorted(FOLDER.glob("*.py"), key=lambda path: (path.name not in IMPORTED_BY_LOADER, path.name))
    return shared | {path.name: path for path in own}


def celery_library(home: str) -> list[dict[str, str]]:
    """The Python files of an application's `lib`, as `files` of the module `place`."""
    return [
        {"path": f"{home}/lib/{name}", "content": path.read_text(encoding="utf-8"), "mode": "0644"}
        for name, path in sources().items()
    ]


def imported_paths(home: str, beat: bool) -> list[str]:
    """The paths of the files that workers and Flower import, or with `beat` those that beat imports."""
    return [f"{home}/lib/{name}" for name in sources() if beat or name not in ONLY_FOR_BEAT]
