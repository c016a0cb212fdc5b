"""Whether a source replaces the running release, and what is said of it, with real repositories."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive, transfer
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import origin_of
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import replacement
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.replacement import Replacement, Verdict
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import checksums

from tests.unit.shared.preflight.replacements import judge
from tests.unit.shared.projects.sources import Clone, ann

__all__ = ["ann"]


@pytest.mark.parametrize("has_fetched", [False, True])
def test_a_clone_that_is_behind_replaces_nothing_unasked(ann: Clone, has_fetched: bool) -> None:
    bob = ann.clone("bob")
    commit = ann.commit("app = 2")
    if has_fetched:
        bob.git("fetch", "-q")
    running, source = ann.read(), bob.read()
    up = judge(running, source)
    assert up.kept == ["app"] and not up.remarks and f"main@{commit[:8]}" in up.warnings[0].message
    (fault,) = judge(running, source, deploys=True).faults
    assert ("is older" in fault.message) == has_fetched
    assert f"git -C {bob.path} pull" in fault.hint and "./inv deploy --any-commit" in fault.hint
    for deploys in (False, True):
        assert judge(running, source, deploys=deploys, any_commit=True).replaced == ["app"]


def test_on_another_branch_the_hint_merges_the_running_commit(ann: Clone) -> None:
    ann.commit("app = 2")
    running = ann.read()
    ann.git("checkout", "-qb", "feature", "HEAD~")
    hint = judge(running, ann.read(), deploys=True).faults[0].hint
    ann.git(*hint.partition("#")[0].split()[1:])
    assert not judge(running, ann.read()).kept


def test_a_later_commit_says_what_it_replaces_and_which_ignored_files_go(ann: Clone) -> None:
    bob = ann.clone("bob")
    ann.write({".env": "", "tasks.py": "app = 'hot fix'"})
    running, commit = ann.read(), bob.commit("app = 2")
    assert judge(None, running).remarks == ["sends files that git ignores: `.env`"]
    verdict = judge(running, bob.read(), deploys=True)
    assert " +changes, by " in verdict.remarks[0] and verdict.remarks[0].endswith(f"with main@{commit[:8]}")
    assert verdict.remarks[1:] == [
        "replaces changes that were not committed: `tasks.py`",
        "removes files that git ignores: `.env`",
    ]
    assert judge(running, ann.read()) == Verdict()


@pytest.mark.parametrize("deploys", [False, True])
@pytest.mark.parametrize(
    ("name", "is_colleague", "is_refused"),
    [
        (".env", True, True),
        (".env", False, True),
        ("shop/local_settings.py", False, True),
        ("shop/settings/local.py", False, True),
        ("shop/order_pb2.py", True, True),
        ("shop/order_pb2.py", False, False),
    ],
)
def test_an_ignored_file_leaves_the_servers_only_on_purpose(ann, name, is_colleague, is_refused, deploys):
    ann.write({".gitignore": name})
    ann.commit()
    ann.write({name: ""})
    running = ann.read()
    (ann.path / name).unlink()
    clone = ann.clone("bob") if is_colleague else ann
    faults = judge(running, clone.read(), deploys=deploys).faults
    assert [f"has `{name}`, which your source lacks" in one.message for one in faults] == [True] * is_refused
    assert all(
        f"cat {name} >{clone.path / name}" in one.hint and "rollback" not in one.hint for one in faults
    )
    assert not judge(running, clone.read(exclude=[name]), deploys=deploys).faults


def test_a_dotenv_that_git_no_longer_tracks_stays_too(ann: Clone) -> None:
    ann.write({".env": ""})
    ann.git("add", "-f", ".env")
    ann.commit()
    running = ann.read()
    ann.git("rm", "-q", "--cached", ".env")
    ann.commit()
    assert not judge(running, ann.read()).faults and judge(running, ann.clone("bob").read()).faults


def test_an_ignored_file_that_was_committed_since_is_not_lost(ann: Clone) -> None:
    ann.write({".env": ""})
    running = ann.read()
    ann.git("add", "-f", ".env")
    ann.commit("app = 2")
    assert len(judge(running, ann.read()).remarks) == 1


def test_a_shallow_clone_is_told_to_fetch_its_history(ann: Clone) -> None:
    running = ann.read()
    ann.commit("app = 2")
    job = ann.clone("job", "--depth=1")
    assert "fetch --unshallow" in judge(running, job.read(), deploys=True).faults[0].hint
    job.git("fetch", "-q", "--unshallow")
    assert judge(running, job.read(), deploys=True).replaced == ["app"]


def test_a_git_source_gets_the_history_that_tells(ann: Clone) -> None:
    ann.git("tag", "v1")
    first = ann.read(f"git+file://{ann.path}@main")
    ann.commit("app = 2")
    ann.commit("app = 3")
    shutil.rmtree(ann.path.with_name("state"))
    last = ann.read(f"git+file://{ann.path}@main")
    assert judge(first, last).replaced == ["app"]
    assert judge(last, ann.read(f"git+file://{ann.path}@v1")).kept == ["app"]


def test_only_the_own_folder_on_the_own_machine_may_switch_branches(ann: Clone) -> None:
    bob = ann.clone("bob")
    ann.commit("app = 2")
    running = ann.read()
    ann.git("checkout", "-q", "HEAD~")
    assert judge(running, ann.read(), is_local=True).replaced == ["app"]
    assert judge(running, ann.read()).kept == judge(running, bob.read(), is_local=True).kept == ["app"]


def test_a_folder_without_git_and_an_earlier_release_are_not_compared(ann: Clone) -> None:
    bob = ann.clone("bob")
    ann.commit("app = 2")
    earlier = ann.read()
    earlier.origin = origin_of()
    assert judge(earlier, bob.read()).replaced == ["app"] and judge(earlier, ann.read()) == Verdict()
    shutil.rmtree(bob.path / ".git")
    assert judge(ann.read(), bob.read()).replaced == ["app"]


def test_up_does_not_announce_a_source_that_was_rolled_back(ann: Clone) -> None:
    running = ann.read()
    ann.commit("app = 2")
    refused = [ann.read().origin["checksum"]]
    assert judge(running, ann.read(), refused=refused) == Verdict()
    assert judge(running, ann.read(), refused=refused, deploys=True).replaced == ["app"]


def test_a_run_without_code_keeps_each_release_and_refuses_a_host_without_one(ann: Clone) -> None:
    running = ann.read()
    ann.commit("app = 2")
    assert judge(running, ann.read(), keeps_all=True) == Verdict(kept=["app"])
    assert judge(None, ann.read(), keeps_all=True).faults


def test_no_host_gets_the_older_source_while_another_keeps_its_release() -> None:
    work = {"web1": {"kept": ["app"]}, "mq": {}, "web2": {"replaced": ["blog"]}}
    assert not list(replacement.judge_hosts(work))
    (fault,) = replacement.judge_hosts(work | {"web3": {"replaced": ["app"]}})
    assert fault.message.startswith("web3 would get different code for `app` than web1")


def test_a_source_is_known_by_the_checksum_that_1_3_gave_it(ann: Clone, monkeypatch) -> None:
    with monkeypatch.context() as then:
        then.setattr(checksums, "manifest_of", lambda entries, *_: entries)
        then.setattr(checksums, "digest", archive.digest)
        running = ann.read()
    assert judge(running, ann.read()).replaced == ["app"]
    assert judge(running, ann.read(), earlier=running.checksums[:1]) == Verdict()


def test_a_release_needs_space_for_what_has_changed_and_for_the_copies_of_a_build(ann: Clone) -> None:
    ann.write({"model.bin": "1" * 10**6})
    running = ann.read()
    ann.commit("app = 2")

    def megabytes(offer: str, **more) -> int:
        in_use = {"origin": running.origin, "offer": offer}
        return (
            Replacement(app={}, host="", source=ann.read(), in_use=in_use, is_local=True, **more).space
            // 10**6
        )

    offer = " ".join(transfer._ids(running.listed))
    assert [megabytes(offer), megabytes(offer, copies=True), megabytes("")] == [0, 1, 4]
