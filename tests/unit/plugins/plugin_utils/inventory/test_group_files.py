"""Which file of a group counts, compared with Ansible's own choice."""

from __future__ import annotations

from itertools import combinations
from pathlib import Path

from ansible.parsing.dataloader import DataLoader
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory import group_files, variable_files

from tests.unit.shared.hosts.proc_files import write

NAMES = ("shop/a.yaml", "shop/z/b.yml", "shop.yml", "shop.yaml", "shop.json")


def test_a_value_is_written_where_ansible_reads_it_last_and_each_ignored_file_is_named(tmp_path: Path):
    choices = [names for count in range(len(NAMES) + 1) for names in combinations(NAMES, count)]
    for number, names in enumerate(choices):
        folder = tmp_path / str(number)
        for name in names:
            write(folder / name, "stack_watch: true\n")
        read = [*map(Path, DataLoader().find_vars_files(str(folder), "shop"))]
        assert group_files.read_by_ansible(folder, "shop") == read
        assert group_files.file_for(folder, "shop", "stack_watch") == [folder / "shop.yml", *read][-1]
        named = {text.split("`")[1] for text in group_files.warnings(folder, ["shop"])}
        assert named == {str(folder / name) for name in names if folder / name not in read}


def test_a_name_with_a_dot_keeps_it(tmp_path: Path):
    assert group_files.file_for(tmp_path, "web.example.com") == tmp_path / "web.example.com.yml"


def test_preflight_warns_only_of_the_files_of_its_host_and_groups(tmp_path: Path):
    for name in ("hosts.yml", "group_vars/all/stack.yml", "group_vars/all.yml", "host_vars/web1.yml"):
        write(tmp_path / name, "")
    for name in ("group_vars/other.yml", "group_vars/other.yaml", "host_vars/web1.json"):
        write(tmp_path / name, "")
    given = {"ansible_inventory_sources": [tmp_path / "hosts.yml"], "inventory_hostname": "web1"}
    of_host, of_all = variable_files.warnings({**given, "group_names": ["shop"]}, tmp_path, [])
    assert of_host.startswith(
        f"`{tmp_path}/host_vars/web1.json` has no effect, because Ansible reads only `web1.yml`"
    )
    assert f"hint: $EDITOR {tmp_path}/group_vars/all.yml {tmp_path}/group_vars/all/stack.yml" in of_all
