"""Nothing is deleted around the gate, plugins/module_utils/gate/, which asks whether Rabbitry made it.

`EXCEPTIONS` names each other function or file of tasks that deletes or renames, under the reason why the
thing cannot be somebody else's.
"""

from __future__ import annotations

import functools
import re
from pathlib import Path

import pytest

from tests.repo import deletions
from tests.support.repository import files, text

HOST = "plugins/module_utils/"
GATE = f"{HOST}gate/"
SOURCE = ("plugins/", "rabbitry/", "roles/", "playbooks/", "compose/")
# {reason: lines of a file and its functions}; a file of `HOST` is named from there.
EXCEPTIONS = {
    "it deletes or moves trees, and its callers are listed here or in the gate": """
        host/trees.py delete move
    """,
    "it runs only after the gate has agreed": """
        host/accounts.py remove
        packages/apt.py purge
        packages/dnf.py purge
        packages/homebrew_manager.py purge
        packages/managers.py forget
        uninstall/application_data.py keep
        uninstall/by_ledgers.py accounts
        playbooks/destroy.yml
        rabbitry/projects/removal.py _delete_data
    """,
    "it goes by an entry of the ledger, or keeps there what it replaces": """
        host/files.py link write
        placement/earlier.py restore
        placement/place.py absent
        rabbitmq/broker.py close_connection delete send
        rabbitmq/prune.py carry_out
        redis/settings.py _changes_of_app_users _set_users
        services/power_cut.py _finish_first_start
        services/supervisor.py remove
        shell_path/directories.py _undo_file undo
        shell_path/user_files.py remove
        virtualenv/uv.py make_uv
        roles/rabbitmq/tasks/remove_node.yml
    """,
    "the thing has Rabbitry's mark: a label of Docker, a manifest or a checksum": """
        backup/service.py back_up
        containers/compose_project.py forget_images
        containers/release_commands.py _import_application end
        containers/remove.py _images application_data remove
        releases/installing/data_folders.py _copy
        rabbitry/dev/install_question.py write
        rabbitry/found/environment.py forget
    """,
    "it is inside of a release or an environment that Rabbitry has built": """
        compose/fill.py main
        host/files.py unshare
        releases/access.py _seal
        releases/installing/data_folders.py _take_over keep_databases link
        releases/restore.py _replace convert_archives
        releases/sharing.py link_bytecode replace_copies
        releases/side_by_side.py _delete move_away
        virtualenv/build.py fill
        virtualenv/pythons.py download
        virtualenv/rebuild.py rebuild
        rabbitry/dev/packages.py _add _built
    """,
    "it is Rabbitry's own record, log, lock, cache or temporary file on a host": """
        backup/archive.py staging_directory
        backup/service.py take_away
        placement/earlier.py forget
        releases/store.py prune read
        backup/writer.py write
        records/current_run.py _write
        dev/hold.py _serve
        facts/evidence/queue_history.py update
        in_application/dev_loader.py announced_broker
        records/ledger.py unseal
        packages/apt_locks.py when_free
        releases/drain.py _telling
        packages/hold_units.py release
        packages/transaction.py _create_lock _remove
        playbooks/steps/lock.yml
        roles/celery_app/files/lib/rabbitry_collector.py listen stop
        roles/celery_app/files/lib/rabbitry_record.py _remove_marks
        roles/celery_app/files/lib/rabbitry_probe.py announce withdraw
        roles/celery_app/files/lib/rabbitry_schedule.py leave take_over
        roles/redis/tasks/forget_master.yml
        roles/service/files/launch main
        roles/service/files/rotate-logs rotate
        roles/service/files/supervisor-start start
        records/seal.py seal
        services/launchd.py finish
        services/out_of_service.py write
        services/started_with.py forget
        services/supervisord.py finish start
    """,
    "it is in the state directory, in a cache, or was written by the same command": """
        containers/put_back.py forget go_back save
        in_application/dev_guard.py refusal_of_queues
        plugins/action/containment.py run
        plugins/action/managed_objects.py run
        plugins/plugin_utils/passwords.py drop_emptied take_over
        plugins/plugin_utils/source/celery_series.py _resolve_versions
        plugins/plugin_utils/source/git.py _fetch checkout
        plugins/plugin_utils/source/lock.py _poetry
        plugins/plugin_utils/source/wheel.py _cached_or_built_wheel _remove_old
        plugins/plugin_utils/stack/compose_files.py unpack
        rabbitry/ansible/logins.py _ask
        rabbitry/ansible/playbooks.py _play
        rabbitry/ansible/run_log.py _create_log
        rabbitry/backup/catalog.py fetch
        rabbitry/commands/diagnosis/fix.py permissions
        rabbitry/commands/servers/backup.py _new
        rabbitry/commands/servers/rebuild.py _drain rebuild
        rabbitry/commands/setup/destroy.py _destroy_stack
        rabbitry/commands/setup/first_start.py _prepare
        rabbitry/commands/setup/new.py _write
        rabbitry/dev/addresses.py _has_waiting_tasks
        rabbitry/dev/file_watcher.py forget_bytecode
        rabbitry/dev/first_worker.py forget take_report
        rabbitry/dev/processes.py __init__
        rabbitry/injected/rabbitry_records.py blpop delete set
        rabbitry/found/removal.py destroy
        rabbitry/deploy/code_deploy.py deploy
        rabbitry/projects/leftovers.py delete
        rabbitry/projects/membership.py settle
        rabbitry/projects/removal.py _run_without
        rabbitry/roster/around.py around
        rabbitry/roster/departed.py in_inventory
        rabbitry/stack/at_work.py marked
        rabbitry/projects/default_logins.py write_variable
        rabbitry/dev_shared/dev_lock.py held
        rabbitry/stack/last_up.py forget
        rabbitry/stack/secrets.py forget
        rabbitry/stack/unfinished.py forget
    """,
    "it is a key or a queue that Rabbitry has made, by its exact name": """
        facts/preflight/managed_redis.py _try_commands
        rabbitry/backup/redbeat.py merge
        rabbitry/call/application.py _ask_worker
        rabbitry/messages/called.py forget
        rabbitry/smoke/checks/test_broker.py _route
        rabbitry/smoke/many_tasks.py _drain_batch
        rabbitry/smoke/probe_tasks.py forget
        roles/celery_app/files/lib/rabbitry_call.py _answer_once
        roles/celery_app/files/lib/rabbitry_record.py _begun _messages _trim settle write
    """,
    "the user has asked for exactly this": """
        backup/folder.py _prepare_database unpack
        rabbitmq/cluster.py recover_single_node
        rabbitmq/conversion.py _admit_clients _convert _move_back
        rabbitmq/renewal.py _delete_when_empty carry_out end
        rabbitry/backup/controller_files.py unpack
        rabbitry/commands/diagnosis/tasks.py empty_queue
        roles/rabbitmq/tasks/move_data_aside.yml
    """,
    "it only has the name of a deletion": """
        rabbitry/dev/folder.py _new_enough
        rabbitry/dev/session.py _fail
        rabbitry/dev/without_dev.py choose_addresses
    """,
}


def excepted() -> set[str]:
    lines = [line.split() for block in EXCEPTIONS.values() for line in block.strip().splitlines()]
    return {f"{path} {name}".strip() for path, *names in lines for name in names or [""]}


@functools.cache
def deleting() -> set[str]:
    places = set()
    for path in files():
        if not str(path).startswith(SOURCE) or str(path).startswith(GATE) or "molecule" in path.parts:
            continue
        name = str(path).removeprefix(HOST)
        if is_python(path):
            places |= {f"{name} {function}" for function in deletions.in_python(text(path))}
        elif (
            path.suffix == ".yml"
            and path.parts[0] in ("roles", "playbooks")
            and deletions.TASKS.search(text(path))
        ):
            places.add(name)
    return places


def is_python(path: Path) -> bool:
    is_script = path.parent.name == "files" and not path.suffix
    return path.suffix == ".py" or (is_script and "python" in text(path).partition("\n")[0])


def test_nothing_is_deleted_around_the_gate() -> None:
    around = sorted(deleting() - excepted())
    advice = (
        f"ask the gate, {GATE}; or add the function to EXCEPTIONS, if one of the reasons there is true of it"
    )
    assert not around, "\n".join([advice, *around])


def test_one_function_deletes_trees() -> None:
    sources = [path for path in files() if str(path).startswith(SOURCE) and "molecule" not in path.parts]
    found = {str(path) for path in sources if is_python(path) and re.search(r"rmtree|rm -rf", text(path))}
    # host_code.py deletes its own copies below /run, before a host has any module.
    assert found == {f"{HOST}host/trees.py", "plugins/plugin_utils/host_code.py"}, "use `trees.delete`"


def test_each_exception_still_deletes() -> None:
    assert not excepted() - deleting(), "take these out of EXCEPTIONS"


@pytest.mark.parametrize(
    "line",
    [
        "path.unlink(missing_ok=True)",
        "stack.callback(shutil.rmtree, folder)",
        "os.remove(name)",
        "from os import remove",
        "new.replace(path)",
        "run(['userdel' if is_user else 'groupdel', name])",
        "connection.output(['rm', '-r', path])",
        "manager.purge(names)",
        "clients.redis(db=1).flushdb()",
        "redis.delete(*keys)",
        "session.call('ACL', 'DELUSER', name)",
        "channel.queue_purge(name)",
        "api.request('DELETE', f'/api/vhosts/{name}')",
        "run(['rabbitmqctl', 'delete_user', name])",
    ],
)
def test_a_deletion_is_found(line: str) -> None:
    assert deletions.in_python(f"def tidy():\n    {line}") == {"tidy"}


@pytest.mark.parametrize("line", ["self.gate.delete(path)", "text.replace('a', 'b')", "names.remove(name)"])
def test_other_calls_are_not(line: str) -> None:
    assert not deletions.in_python(line)
