"""Python's sitecustomize on the stand-in: what Homebrew's own does, and the platform of a Mac."""

import os
import sys

import standin_refusals

_prefix, _, _keg = os.path.realpath(sys.executable).partition("/Cellar/")
# Only outside of a virtual environment does Homebrew's Python name itself by the link in `opt`.
if _keg and sys.prefix == sys.base_prefix:
    _opt = f"{_prefix}/opt/{_keg.partition('/')[0]}/bin/python3.{sys.version_info.minor}"
    sys.executable = sys._base_executable = _opt  # type: ignore[attr-defined]


def _platform(name: str) -> str:
    """Says "darwin" to Rabbitry and its tests, and where billiard chooses between spawn and fork.

    Any other code would go on to use a system call or a library of macOS.
    """
    if name != "platform":
        raise AttributeError(f"module 'sys' has no attribute {name!r}")
    asking = str(sys._getframe(1).f_globals.get("__name__"))
    is_told = asking.startswith(("billiard.context", "rabbitry", "ansible_collections.rabbitry.", "tests."))
    return "darwin" if is_told else "linux"


# Root runs the tests' own scripts, which look at the host through /proc.
if os.getuid():
    import platform  # noqa: F401 - with platform_darwin.py appended, it hides /proc

    standin_refusals.install()
vars(sys)["__getattr__"] = _platform
del vars(sys)["platform"]
