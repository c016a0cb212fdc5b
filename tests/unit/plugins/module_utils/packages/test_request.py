"""What the module `packages` makes of versions and sources, on a made-up host."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import request
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.apt import LISTS, Apt, list_name
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.dpkg import Dpkg
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.errors import PackageError
from ansible_collections.rabbitry.stack.plugins.module_utils.packages.request import Request
from ansible_collections.rabbitry.stack.plugins.module_utils.records.ledger import Ledger, load_all

from tests.unit.shared.hosts.placement import MINE


class FakeManager(Apt):
    """Packages of a made-up host."""

    def __init__(self, **installed: str) -> None:
        super().__init__()
        self.fetched: list[str] = []
        self.here = {name.replace("_", "-"): version for name, version in installed.items()}

    def installed(self) -> dict[str, str]:
        return self.here

    def fetch(self, names: Sequence[str], sources: Sequence[Path] = ()) -> None:
        self.fetched = list(names)


class FakeTransactions:
    """Installs at once what it is told to."""

    started: list[tuple[list[str], list[str]]]
    manager: FakeManager

    def start(
        self, owner: str, names: Sequence[str], mask: Sequence[str], sources: Sequence[str], again=()
    ) -> None:
        self.started.append((list(names), list(sources)))
        self.manager.here |= {
            name: version or "1" for name, _, version in (one.partition("=") for one in names)
        }

    def join(self, timeout: float) -> bool:
        return False

    def settle(self) -> None:
        pass

    def failures(self, names: Sequence[str]) -> list[PackageError]:
        return []

    def running(self) -> set[str]:
        return set()


@pytest.fixture
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(request, "Ledger", lambda owner: Ledger(owner, tmp_path / "ledger"))
    monkeypatch.setattr(request, "load_all", lambda: load_all(tmp_path / "ledger"))
    monkeypatch.setattr(request, "Transactions", FakeTransactions)
    monkeypatch.setattr(request, "OWNER", MINE)
    monkeypatch.setattr(Apt, "provided", lambda self, names: set())
    FakeTransactions.started = []
    return tmp_path


def asked(
    root: Path, *names: str, check: bool = False, fetch: bool = False, **installed: str
) -> dict[str, Any]:
    FakeTransactions.manager = FakeManager(**installed)
    sources = [{"path": str(root / "x.sources"), "content": "URIs: file:/x\n"}]
    manager = FakeTransactions.manager
    return Request(owner="rabbitmq", names=names, sources=sources, fetch=fetch, manager=manager).converge(
        check
    )


def test_only_what_comes_in_place_of_something_is_downloaded(root: Path) -> None:
    pins = ("rabbitmq-server=4.2.10", "erlang-base=27.3")
    result = asked(root, *pins, fetch=True, rabbitmq_server="4.0.5-6")
    assert result["moving"] == FakeTransactions.manager.fetched == ["rabbitmq-server=4.2.10"]
    assert FakeTransactions.started == []
    assert asked(root, *pins, fetch=True, check=True, rabbitmq_server="4.0.5-6")["moving"] == [pins[0]]
    assert FakeTransactions.manager.fetched == []


def test_whoever_asked_for_a_package_knows_that_it_has_moved(root: Path) -> None:
    site = Ledger("site", root / "ledger")
    site.record("package", "rabbitmq-server", version="4.0.5-6")
    site.record("package", "socat", created=True)
    site.save()
    asked(root, "rabbitmq-server=4.2.10", rabbitmq_server="4.0.5-6", socat="1.8")
    known = Ledger("site", root / "ledger")
    assert [one.get("version") for one in known.entries if one["kind"] == "package"] == ["4.2.10", None]


def test_sources_are_there_before_the_packages_and_recorded_once(root: Path) -> None:
    result = asked(root, "rabbitmq-server=4.2.10")
    assert (result["changed"], result["missing"]) == (True, ["rabbitmq-server=4.2.10"])
    assert FakeTransactions.started == [(["rabbitmq-server=4.2.10"], [str(root / "x.sources")])]
    assert (root / "x.sources").read_text() == "URIs: file:/x\n"
    recorded = Ledger("sources", root / "ledger").find("file", str(root / "x.sources"))
    assert recorded is not None and recorded["created"]
    assert Ledger("rabbitmq", root / "ledger").find("file", str(root / "x.sources")) is None


def test_what_is_met_is_left_alone(root: Path) -> None:
    asked(root, "rabbitmq-server=4.2.10")
    result = asked(
        root,
        "rabbitmq-server=4.2.10",
        "erlang-base=27.3",
        rabbitmq_server="4.2.10-1",
        erlang_base="1:27.3.4-1",
    )
    assert (result["changed"], result["diff"]) == (False, [])
    assert len(FakeTransactions.started) == 1


def test_check_mode_shows_versions_and_files_and_does_nothing(root: Path) -> None:
    result = asked(root, "rabbitmq-server=4.2.10", check=True, rabbitmq_server="4.0.5-6")
    assert result["changed"]
    assert result["diff"][-1] == {"before": "rabbitmq-server=4.0.5-6\n", "after": "rabbitmq-server=4.2.10\n"}
    assert result["diff"][0]["after"] == "URIs: file:/x\n"
    assert not (root / "x.sources").exists()
    assert FakeTransactions.started == []


def test_a_name_that_another_package_stands_for_is_there(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    status = (
        "Package: libmagic1t64\nStatus: install ok installed\nProvides: libmagic1 (= 1:5.46-5), magic:any\n\n"
        "Package: gone\nStatus: deinstall ok config-files\nProvides: libgone\n"
    )
    (root / "var/lib/dpkg").mkdir(parents=True)
    (root / "var/lib/dpkg/status").write_text(status)
    monkeypatch.setattr(Apt, "provided", lambda self, names: Dpkg(root=root).provided(names))
    assert asked(root, "libmagic1", "magic", libmagic1t64="1")["missing"] == []
    assert asked(root, "libgone", "libmagic2", libmagic1t64="1")["missing"] == ["libgone", "libmagic2"]


def test_a_package_is_not_downgraded(root: Path) -> None:
    with pytest.raises(PackageError, match=r"27\.3\.4\.1-1 is installed, and 26\.2\.5 would be a downgrade"):
        asked(root, "erlang-base=26.2.5", erlang_base="1:27.3.4.1-1")
    assert not (root / "x.sources").exists()


@pytest.mark.parametrize(
    ("uri", "name"),
    [
        (
            "http://127.0.0.1:8099/rabbitmq-server/debian/trixie",
            "127.0.0.1:8099_rabbitmq-server_debian_trixie",
        ),
        ("https://mirror.example.org/a_b/", "mirror.example.org_a%5fb"),
        ("file:/srv/repo", "_srv_repo"),
        ("file:///srv/repo", "_srv_repo"),
    ],
)
def test_lists_are_named_as_apt_names_them(uri: str, name: str) -> None:
    assert list_name(uri) == name


def test_the_lists_of_a_source_are_found(tmp_path: Path) -> None:
    source, lists = tmp_path / "a.sources", tmp_path / LISTS.relative_to("/")
    source.write_text(
        "Types: deb\nURIs: http://x/one\nSuites: s\n\nTypes: deb\nURIs: http://x/two\nSuites: s\n"
    )
    names = [
        "x_one_dists_s_InRelease",
        "x_two_dists_s_main_binary-amd64_Packages",
        "x_three_dists_s_InRelease",
    ]
    lists.mkdir(parents=True)
    for name in names:
        (lists / name).touch()
    apt = Apt(root=tmp_path)
    assert [path.name for path in apt.traces_of(source)] == names[:2]
    assert apt.traces_of(tmp_path / "none.sources") == apt.traces_of(tmp_path / "x.conf") == []


@pytest.mark.parametrize("check", [False, True])
def test_the_vendors_rabbitmq_does_not_pass_for_the_distributions(root: Path, check: bool) -> None:
    def plain(name):
        FakeTransactions.manager = manager = FakeManager(rabbitmq_server="4.2.10-1", socat="1.8")
        return Request(owner="rabbitmq", names=[name], manager=manager).converge(check)

    assert not plain("rabbitmq-server")["changed"]
    asked(root, "rabbitmq-server=4.2.10")
    assert not plain("socat")["changed"]
    with pytest.raises(PackageError, match="comes from the vendor's packages") as refused:
        plain("rabbitmq-server")
    assert "rabbitmq_package_source: vendor" in refused.value.hint
