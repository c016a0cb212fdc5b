"""The directories that services share are stated with them; each writes with the umask it asks for."""

from __future__ import annotations

import plistlib
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import HERE
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_rules import Owners, Tree
from ansible_collections.rabbitry.stack.plugins.module_utils.placement.permission_walk import Walk
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.permissions import trees_of
from ansible_collections.rabbitry.stack.plugins.module_utils.services import (
    launchd,
    supervisord,
    systemd,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import (
    LOGS,
    RUN,
    InvalidService,
    Service,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.shared_directories import (
    shared_directories,
)

from tests.unit.shared.hosts.placement import MINE

LEDGERS = Path("/var/lib/rabbitry/ledger")


def service(**change: object) -> Service:
    return Service.from_vars({"name": "probe", "command": ["/bin/probe"], "user": "app", **change})


def test_every_tree_is_one_and_programs_can_be_run_by_all() -> None:
    items = shared_directories([service(runtime_dirs=["probe"])], LEDGERS, [LOGS])
    trees = {str(tree.path): tree for tree in map(Tree.from_options, items)}
    assert len(trees) == len(items)
    assert trees[str(LEDGERS)].standard.mode(0o755, directory=True) == 0o700
    assert trees[str(LEDGERS)].standard.mode(0o644, directory=False) == 0o600
    assert trees[HERE.libexec].standard.mode(0o777, directory=False) == 0o755
    assert trees[HERE.configuration].standard.mode(0o777, directory=True) == 0o755
    run = trees[RUN]
    owners = [run.of(name, run.standard).user for name in (".", "supervisor.lock", "probe")]
    assert owners == [HERE.owner["user"], HERE.owner["user"], ""]
    own = trees[f"{RUN}/probe"]
    assert (own.standard.user, own.guarded) == ("app", True)
    assert own.standard.mode(0o777, directory=True) == 0o755


@pytest.mark.parametrize("is_old_ledger", [False, True])
def test_others_files_in_the_configuration_keep_their_modes(tmp_path: Path, is_old_ledger: bool) -> None:
    items = [one for one in shared_directories([], LEDGERS, [], MINE) if HERE.configuration in one["path"]]
    ledger = Ledger("services", tmp_path / "ledger")
    items[0].pop("depth" if is_old_ledger else "", None)
    top, own = tmp_path / "etc", (".git/hooks/pre-commit", "renew.sh", "certificates/renew.sh")
    for path in (top / name for name in (*own, "supervisor.d/worker.conf")):
        path.parent.mkdir(0o755, parents=True, exist_ok=True)
        path.touch()
        path.chmod(0o700 if path.suffix != ".conf" else 0o666)
    top.chmod(0o777)
    trees = [tree for item in items for tree in trees_of(item, ledger)]
    moved = [replace(tree, path=top / tree.path.relative_to(HERE.configuration)) for tree in trees]
    found = [one.path for tree in moved for one in Walk(tree, Owners())]
    assert found == [str(top), str(top / "supervisor.d/worker.conf")]


def test_the_directory_of_logs_is_stated_where_there_is_one() -> None:
    paths = [item["path"] for item in shared_directories([], LEDGERS, [])]
    assert LOGS not in paths
    assert str(LEDGERS) in paths


def test_a_umask_reaches_every_supervisor() -> None:
    one = service(umask="0027")
    assert "UMask=0027" in systemd.render(one).splitlines()
    assert "umask=0027" in supervisord.render(one).splitlines()
    assert "mask" not in systemd.render(service()) + supervisord.render(service())
    assert plistlib.loads(launchd.render(service(umask="0027", user="root")).encode())["Umask"] == 0o027


@pytest.mark.parametrize("umask", ["27", "0o27", "0999", "027"])
def test_a_umask_that_yaml_may_have_changed_is_refused(umask: str) -> None:
    with pytest.raises(InvalidService, match="not a quoted umask of the form 0027"):
        service(umask=umask)
