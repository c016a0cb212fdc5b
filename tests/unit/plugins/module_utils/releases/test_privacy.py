"""What another account can read of a release, by a real process of that account."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.records.release_note import NOTE
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import import_check

from tests.unit.shared.releases.build_host import HERE, Host, as_root, host

__all__ = ["host"]

pytestmark = as_root
KEY = "-----BEGIN PRIVATE KEY-----"
PLAIN = {
    "shop.py": "",
    "web/app.py": "",
    "web/static/a.css": "",
    "web/static/public.pem": "",
    "favicon.ico": "",
}
SECRET = {".env": "", "local_settings.py": "", "web/static/robot.json": KEY, "web/prod.env": ""}
# In place of Django's settings.
STATIC = "import __main__\n__main__.writes = lambda: {'static': {'root': f'{HERE}/web/static'}}\n"


@pytest.fixture
def shop(host: Host) -> Host:
    host.ships(PLAIN | SECRET)
    return host


def readable(shop: Host, folder: str = "current") -> set[str]:
    find = ["find", f"{shop.home}/{folder}/", "-type", "f", "-readable", "-printf", "%P\n"]
    found = subprocess.run(find, cwd="/", user=4711, group=4711, extra_groups=[], capture_output=True)
    return {name for name in found.stdout.decode().split() if name != NOTE}


def as_before(release: Path) -> None:
    """Make a release one of Rabbitry 1.0."""
    note = json.loads((release / NOTE).read_text())
    del note["public"]
    (release / NOTE).write_text(json.dumps(note))
    subprocess.run(["chmod", "-R", "o+rX", f"{release}/"], check=True)


def test_only_the_application_reads_its_new_release(shop: Host) -> None:
    assert not [note for note in shop.up()["notes"] if "read-only" not in note["message"]]
    assert readable(shop) == set()
    assert shop.runs("import web.app; print(open('.env').read() or 'read')") == "read"
    assert not shop.up()["changed"] and shop.drifts() == []
    shop.ships({"shop.py": "# the next one"})
    shop.up()
    assert readable(shop) == set()


def test_it_is_closed_while_it_is_built(shop: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    seen, run = [], import_check.run
    monkeypatch.setattr(
        import_check, "run", lambda *given: seen.append(readable(shop, "releases")) or run(*given)
    )
    shop.up()
    assert seen and not any(seen)


def test_static_files_and_what_the_inventory_names_stay_open_without_their_secrets(shop: Host) -> None:
    shop.ships({"shop.py": HERE + STATIC})
    shop.up(collectstatic=False, public=["favicon.ico"])
    assert readable(shop) == {"web/static/a.css", "web/static/public.pem", "favicon.ico"}


def test_releases_that_were_open_as_a_whole_are_closed_but_for_their_static_files(shop: Host) -> None:
    shop.ships({"shop.py": HERE + STATIC})
    shop.up(collectstatic=False)
    first = shop.current.resolve().name
    shop.ships({"shop.py": f"{HERE}{STATIC}# the next one"})
    shop.up(collectstatic=False)
    for release in (shop.home / "releases" / first, shop.current):
        as_before(release)
    assert "shop.py" in readable(shop, f"releases/{first}") and ".env" in readable(shop)
    assert shop.up(collectstatic=False)["changed"]
    for folder in ("current", f"releases/{first}"):
        assert readable(shop, folder) == {"web/static/a.css", "web/static/public.pem"}
    assert not shop.up(collectstatic=False)["changed"] and shop.drifts() == []


def test_a_release_is_open_as_a_whole_only_while_the_inventory_asks_for_it(shop: Host) -> None:
    shop.up(public=["./"])
    assert set(PLAIN) <= readable(shop) and not shop.up(public=["./"])["changed"]
    shop.up()
    assert readable(shop, "releases") <= {f"{one.name}/{NOTE}" for one in (shop.home / "releases").iterdir()}


def test_a_secret_that_is_put_back_is_closed_again(shop: Host) -> None:
    shop.up()
    (shop.current / ".env").unlink()
    shutil.rmtree(shop.current / "web")
    shop.up()
    assert (shop.current / ".env").exists() and readable(shop) == set()
