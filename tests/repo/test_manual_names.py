"""Each command, option, variable, playbook and JSON key that the user docs name exists.

What these pages show has to keep working, so a name that goes needs an upgrade step in the changelog.
"""

from __future__ import annotations

import ast
import re

from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.stack import STACK
from invoke.collection import Collection

import tasks
from rabbitry.cli.command import own_and_passed_on, with_option_names
from rabbitry.doctor.entries import entries
from tests.support.repository import ROOT, files, for_each, load, nodes, python_files, text

PAGES = [path for path in files() if path.suffix == ".md" and path.parts[0] != "tests"]
PAGES += [path for path in files() if path.parts[:2] == ("examples", "team") and path.suffix != ".md"]
FOR_USERS = [page for page in PAGES if not re.search("(?i)contributing|changelog", str(page))]
# The installed command has the name of the project, so only pages about it are searched for it.
INSTALLED = [path for path in PAGES if str(path).startswith(("examples/team/", "docs/", "troubleshooting/"))]
CALL = re.compile(r"\./inv (?=[a-z])([^`\n|&\"#;]*)")
INSTALLED_CALL = re.compile(r"(?<![\w/])rabbitry (?=[a-z])([^`\n|&\"#;]*)")
COLLECTION = Collection.from_module(tasks)
VERBS = {context.name: context for context in COLLECTION.to_contexts()}
ROLES = {path.parts[1]: load(path) for path in files() if path.match("roles/*/meta/argument_specs.yml")}
# These begin as variables do, but are modules, groups, plugins of RabbitMQ, metrics, or settings of others.
NO_VARIABLES = {
    *("stack_django", "stack_settings", "backup_copy_seconds", "service_name", "rabbitmq_var_lib_t"),
    *("rabbitmq_federation", "rabbitmq_management", "rabbitmq_prometheus", "rabbitmq_shovel"),
    *("rabbitmq_detailed_queue_messages_ready", "redis_backend_use_ssl", "redis_socket_timeout"),
    *("redis_follower", "redis_master"),
}


def calls(page) -> list[str]:
    return CALL.findall(text(page)) + (INSTALLED_CALL.findall(text(page)) if page in INSTALLED else [])


def named(pattern: str, within: str = ".+") -> set[str]:
    """What `pattern` finds in the parts of the user docs that `within` matches; by default in each line."""
    parts = (part for page in FOR_USERS for part in re.findall(within, text(page)))
    found = {name for part in parts for name in re.findall(pattern, part)}
    assert len(found) > 5
    return found


@for_each(PAGES)
def test_commands_and_their_options(page) -> None:
    unknown = []
    for call in calls(page):
        typed = re.split(r" -- |   ", call)[0].replace("[", "").replace("]", "").split()
        if typed[0] == "help":
            is_known = typed[-1] in ("help", "SLUG", "WORD", *VERBS, *entries())
            unknown += [] if is_known or (ROOT / "docs" / typed[-1]).is_file() else [call]
            continue
        words = with_option_names(own_and_passed_on(typed)[0], COLLECTION)
        options = [re.split("[=.,:]", word)[0] for word in words if word.startswith("-")]
        known = VERBS.get(words[0].strip(".,:)"))
        unknown += [call] if not known or set(options) - {"--help", *known.flag_names()} else []
    assert unknown == []


def test_there_are_commands() -> None:
    assert len([call for page in PAGES for call in calls(page)]) > 200


def test_options_in_sentences() -> None:
    typed = named(rf"`((?:{'|'.join(VERBS)}) --[a-z-]+)")
    assert {
        one for one in typed if one.split()[1] not in ("--help", *VERBS[one.split()[0]].flag_names())
    } == set()


def test_variables() -> None:
    entry_points = (entry for role in ROLES.values() for entry in role["argument_specs"].values())
    known = {*STACK, *(name for entry in entry_points for name in entry.get("options", ()))}
    assert named(rf"(?:`|^ *)((?:stack|{'|'.join(ROLES)})_[a-z_]*[a-z])[`:]") - known - NO_VARIABLES == set()


def test_playbooks_roles_and_plugins() -> None:
    known = {
        *ROLES,
        *(path.stem for path in files() if re.match(r"playbooks/\w+\.|plugins/\w+/\w+\.", str(path))),
    }
    assert named(r"(?:rabbitry\.stack\.|playbooks/(?=\w+\.yml))(\w+)") - known == set()


def test_json_keys() -> None:
    """A key counts as there if the source has it as a text, a keyword or a field."""
    fields = {ast.Constant: "value", ast.keyword: "arg", ast.Name: "id"}
    source = (node for path in python_files("rabbitry/", "plugins/module_utils/") for node in nodes(path))
    known = {getattr(node, fields[type(node)]) for node in source if type(node) in fields}
    # A sentence that speaks of JSON, with a table that follows it.
    about_json = r"[^.\n]*(?:--json|In JSON)[^.]*(?:\.[^.\n]*\.\n\n(?:\|.*\n)+)?"
    assert named(r"`([a-z_]+)`", about_json) - known == set()
