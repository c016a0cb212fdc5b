"""Whatever happens to the owners and modes of releases, their repair gives those of a fresh installation."""

from __future__ import annotations

import os
import random
import subprocess

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.facts.drift.ownership import Ownership
from ansible_collections.rabbitry.stack.plugins.module_utils.host.files import Refused
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import load_all
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.manifest import Manifest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.side_by_side import VersionedDirectory
from ansible_collections.rabbitry.stack.plugins.module_utils.repair.ownership import OwnershipRepair

from tests.unit.shared.releases.build_host import as_root, prepared_host

pytestmark = as_root
FILES = {"web/app.py": "1", "web/static/a.css": "2", "web/static/.env": "3", "bin/run": "4", "mine.txt": "5"}
DAMAGES = [
    *(["chmod", mode] for mode in ("000", "600", "644", "700", "750", "777", "o-rwx", "a-x")),
    *(["chown", owner] for owner in ("4711:4711", "root:root", ":4711", "nobody")),
]


@pytest.fixture
def shop(monkeypatch):
    """Two releases that share most of their files."""
    with prepared_host(monkeypatch) as host:
        host.ships(FILES)
        (host.app / "bin/run").chmod(0o755)
        (host.app / "mine.txt").chmod(0o600)
        (host.app / "link").symlink_to("web")
        host.up(public=["web/static"])
        host.place()
        host.ships({"shop.py": "# the next one"})
        host.up(public=["web/static"])
        yield host


def state(host):
    paths = (path for name in ("releases", "repair", "origins") for path in (host.home / name).rglob("*"))
    return {
        path: (one.st_uid, one.st_gid, one.st_mode, one.st_ino) for path in paths if (one := path.lstat())
    }


def differences(host):
    ledgers = load_all(host.root / "ledger")
    found, signs = Ownership(ledgers).drift(ledgers[0])
    return [one["why"] for one in found] + [one["message"] for one in signs]


def fix(host):
    assert OwnershipRepair(load_all(host.root / "ledger")).restore() == []


@pytest.mark.programs("chown")
def test_random_damage_is_named_and_undone(shop):
    fresh, chance = state(shop), random.Random(1)
    assert differences(shop) == []
    for number in range(60):
        (program, value), path = chance.choice(DAMAGES), chance.choice(sorted(fresh))
        words = [program, *chance.choice(([], ["-R"])), value, str(path)]
        subprocess.run(words, check=True)
        assert bool(differences(shop)) == (state(shop) != fresh), words
        fix(shop) if number % 2 else shop.place()
        assert state(shop) == fresh, words


def test_all_releases_go_to_a_new_account_and_stay_shared(shop):
    inodes = {path: facts[3] for path, facts in state(shop).items()}
    shop.user = "root"
    shop.place()
    assert {facts[1] for facts in state(shop).values()} == {0}
    shop.user = "nobody"
    shop.place()
    for release in (shop.home / "releases").iterdir():
        assert (
            shop.runs(f"print(open('{release}/web/app.py').read(), open('{release}/mine.txt').read())")
            == "1 5"
        )
    assert {path: facts[3] for path, facts in state(shop).items()}[
        shop.current.resolve() / "bin/run"
    ] in inodes.values()


def test_a_shared_file_that_one_release_must_close_gets_a_copy(shop):
    first = shop.current.resolve()
    shop.ships({"shop.py": "# without static files"})
    shop.up(public=["web/app.py/none"])
    assert (first / "web/static/a.css").stat().st_mode & 0o004
    assert differences(shop) == [] and not shop.place().changes.names


def test_a_file_that_was_added_by_hand_is_not_opened(shop):
    (added := shop.current / "web/static/notes.txt").touch(0o600)
    fix(shop)
    assert not added.stat().st_mode & 0o007


def test_a_package_s_file_that_uv_s_cache_shares_is_repaired_and_another_s_is_not(shop):
    environments = VersionedDirectory(shop.home, "venv")
    module, other = environments.path("one") / "module.py", shop.root / "shadow"
    module.write_text("code")
    environments.records("one").mkdir(0o700)
    Manifest.of(environments.path("one")).save(environments.records("one"))
    environments.complete("one")
    os.link(module, shop.root / "cached")
    os.chown(module, 4711, 4711)
    shop.place()
    assert module.stat().st_uid == 0
    other.touch(0o600)
    module.unlink()
    os.link(other, module)
    with pytest.raises(Refused, match="has more than one hard link"):
        shop.place()
    assert other.stat().st_mode & 0o777 == 0o600
