"""The module `venv` with the real uv and a folder of wheels: packages that were changed by hand come back."""

from __future__ import annotations

import errno
import hashlib
import json
import shutil
import subprocess
import sys
from base64 import urlsafe_b64encode
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift import additions
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.differences import drift
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.records.release_note import NOTE
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import side_by_side
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements
from ansible_collections.rabbitry.stack.plugins.modules import venv

pytestmark = pytest.mark.ci

UV = str(Path(sys.executable).with_name("uv"))


class Home:
    """A home whose environment has the package `rates`, of which the requirements allow any version."""

    def __init__(self, root: Path) -> None:
        self.root, self.link = root, root / "home/venv"
        (root / "wheels").mkdir()

    def offer(self, name: str, version: str) -> None:
        info = f"{name}-{version}.dist-info"
        texts = {
            f"{name}/__init__.py": f"def main():\n    print('{version}')\n",
            f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n",
            f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
            f"{info}/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n",
        }
        sums = {
            path: urlsafe_b64encode(hashlib.sha256(text.encode()).digest()) for path, text in texts.items()
        }
        rows = [f"{path},sha256={sums[path].decode().rstrip('=')},{len(texts[path])}\n" for path in texts]
        with ZipFile(self.root / f"wheels/{name}-{version}-py3-none-any.whl", "w") as wheel:
            for path, text in {**texts, f"{info}/RECORD": "".join(rows) + f"{info}/RECORD,,\n"}.items():
                wheel.writestr(path, text)

    def converge(self, check: bool = False, switch: bool = True, **more: Any) -> dict[str, Any]:
        params = {name: option.get("default") for name, option in venv.ARGUMENTS.items()}
        params |= {"owner": "celery_app", "home": str(self.link.parent), "lock": "", "requirements": "rates"}
        result = venv.converge({**params, "uv": UV, "python": sys.executable, **more}, check)
        if switch and not check:
            ledger = Ledger("celery_app", self.root / "ledger")
            side_by_side.switch(self.link.parent, "venv", f"venvs/{result['digest']}", ledger)
            ledger.save()
        return result

    def uv(self, *words: str) -> None:
        subprocess.run(
            [UV, "-q", "pip", *words, "--python", self.link / "bin/python"], check=True, timeout=60
        )

    def says(self) -> str:
        return subprocess.check_output([self.link / "bin/rates"], text=True, timeout=60).strip()

    @property
    def package(self) -> Path:
        return next(self.link.glob("lib/*/site-packages")) / "rates"

    @property
    def entries(self) -> list[dict[str, Any]]:
        return Ledger("celery_app", self.root / "ledger").entries

    def drifts(self) -> list[str]:
        return [why for entry in self.entries if entry["kind"] == "venv" and (why := drift(entry))]


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Home:
    monkeypatch.setattr(venv, "Ledger", lambda owner: Ledger(owner, tmp_path / "ledger"))
    monkeypatch.setenv("UV_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setenv("UV_LINK_MODE", "hardlink")
    monkeypatch.setenv("UV_CONFIG_FILE", str(tmp_path / "uv.toml"))
    (tmp_path / "uv.toml").write_text(f'no-index = true\nfind-links = ["{tmp_path}/wheels"]\n')
    home = Home(tmp_path)
    home.offer("rates", "1.0")
    home.converge()
    home.offer("rates", "2.0")
    return home


def edit(home: Home) -> None:
    """Write into a file, which also changes it in uv's cache."""
    path = home.package / "__init__.py"
    path.write_text(path.read_text().replace("1.0", "6.6"))
    # Python takes bytecode for valid after an edit of the same size in the same second.
    shutil.rmtree(home.package / "__pycache__")


@pytest.mark.parametrize(
    "change",
    [
        edit,
        lambda home: shutil.rmtree(home.package),
        lambda home: home.uv("uninstall", "rates"),
        lambda home: home.uv("install", "rates==2.0"),
    ],
    ids=["edited", "moved", "uninstalled", "upgraded"],
)
def test_a_package_comes_back_in_its_version(home: Home, change: Any) -> None:
    change(home)
    assert ["rates" in why for why in home.drifts()] == [True]
    assert home.converge(check=True)["changed"]
    answer = home.converge()
    assert answer["changed"] and "rates" in answer["notes"][0]["message"]
    assert home.says() == "1.0" and home.drifts() == []
    assert not home.converge()["changed"]
    assert [path.name for path in home.link.parent.glob("venvs/*")] == [answer["digest"]]


def test_an_edit_is_kept_and_does_not_reach_the_next_environment(home: Home) -> None:
    edit(home)
    home.converge(requirements="rates==1.0")
    (copy,) = home.link.parent.glob("repair/replaced/**/__init__.py")
    assert home.says() == "1.0" and "6.6" in copy.read_text()


def test_an_environment_without_records_gets_them_and_is_not_touched(home: Home) -> None:
    shutil.rmtree(home.link.parent / "repair")
    before = home.link.stat()
    assert not home.converge()["changed"]
    assert (home.link.stat().st_ino, home.link.stat().st_ctime_ns) == (before.st_ino, before.st_ctime_ns)
    edit(home)
    assert home.drifts()


def test_the_environment_in_use_is_repaired_although_the_source_has_another(home: Home) -> None:
    shutil.rmtree(home.package)
    home.converge(requirements="rates>=2", switch=False)
    assert home.says() == "1.0" and home.drifts() == []


def test_an_environment_stays_when_it_cannot_be_built_again(home: Home) -> None:
    edit(home)
    shutil.rmtree(home.root / "wheels")
    with pytest.raises(DeploymentError):
        home.converge()
    assert home.says() == "6.6" and len(list(home.link.parent.glob("venvs/*"))) == 1


def test_an_environment_that_cannot_be_built_again_can_be_replaced(home: Home) -> None:
    edit(home)
    (home.root / "wheels/rates-1.0-py3-none-any.whl").unlink()
    note, _ = home.converge(requirements="rates>=2")["notes"]
    assert "cannot be built again" in note["message"] and home.says() == "2.0"


def test_an_added_package_is_named_and_stays(home: Home) -> None:
    home.offer("debugger", "3.0")
    home.uv("install", "debugger")
    assert home.drifts() == [] and not home.converge()["changed"]
    (added,) = additions.of_environments(home.entries, set())
    assert "debugger-3.0.dist-info` was installed by hand" in added["message"]


def versions(home: Home) -> dict[str, str]:
    return requirements.installed(home.link)


def test_another_lock_of_rabbitry_moves_no_package_of_the_application(home: Home) -> None:
    result = home.converge(lock="rates==2.0")
    assert (result["changed"], home.says(), result["notes"]) == (True, "1.0", [])


def test_only_what_no_longer_fits_moves_and_is_named(home: Home) -> None:
    home.offer("taxes", "1.0")
    home.converge(requirements="rates\ntaxes")
    home.offer("taxes", "2.0")
    (note,) = home.converge(requirements="rates\ntaxes>1")["notes"]
    assert versions(home) == {"rates": "1.0", "taxes": "2.0"}
    assert note["message"].endswith(": taxes 1.0 to 2.0")


def test_what_was_added_to_a_lock_stays_also_after_a_repair(home: Home) -> None:
    home.offer("taxes", "1.0")
    given = {"requirements": "", "own_lock": "taxes==1.0"}
    home.converge(**given, lock="rates==1.0")
    home.converge(**given, lock="rates==2.0")
    edit(home)
    home.converge(**given, lock="rates==2.0")
    assert home.says() == "1.0"
    home.converge(requirements="", own_lock="rates==2.0")
    assert versions(home) == {"rates": "2.0"}


@pytest.mark.parametrize("is_recorded", [True, False], ids=["today", "1.0.0"])
def test_another_celery_set_is_the_users_wish(home: Home, is_recorded: bool) -> None:
    for version in ("5.6.0", "5.6.1", "5.7.0"):
        home.offer("celery", version)
    for lock, installed in (("5.6.0", "5.6.0"), ("5.6.1", "5.6.0"), ("5.7.0", "5.7.0")):
        home.converge(lock=f"celery=={lock}", leading="celery")
        assert versions(home) == {"celery": installed, "rates": "1.0"}
        if not is_recorded:
            note = json.loads((home.link / NOTE).read_text())
            (home.link / NOTE).write_text(json.dumps({key: note[key] for key in ("python", "digest")}))


def test_an_environment_from_an_image_is_repaired(home: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    of_image, rename = home.link.resolve(), Path.rename

    def on_overlayfs(path: Path, target: Path) -> Path:
        if path.is_relative_to(of_image) and path.is_dir() and not path.is_symlink():
            raise OSError(errno.EXDEV, "Invalid cross-device link")
        return rename(path, target)

    monkeypatch.setattr(Path, "rename", on_overlayfs)
    edit(home)
    home.converge()
    assert home.says() == "1.0" and list(of_image.parent.iterdir()) == [of_image]
