"""A role says the same in its defaults, its argument spec and its README, and knows nothing of others."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.system import oldest_supported_systems
from ansible_collections.rabbitry.stack.plugins.plugin_utils.supported import EXPECTED, TESTED, support

from rabbitry.contributing import render
from tests.support import repository
from tests.support.repository import ROOT, load, options, readme_examples, readme_results, roles, text

# A role's vocabulary: its own variables, and words that say what runs elsewhere.
FOREIGN = re.compile(r"\b(?:stack_(?!(?:settings|django)\b)\w+|wiring_\w+|hostvars|groups\[)")
DEFINES = re.compile(r"^\s+(?:register: (\w+)|loop_var: (\w+))", re.M)
WRITTEN = (".yml", ".j2")
# Releases as Ansible Galaxy calls them, by the names of the table of supported releases.
CODENAMES = {
    "Debian": {"bookworm": "12", "trixie": "13"},
    "Ubuntu": {"jammy": "22.04", "noble": "24.04"},
    "RHEL": {"8": "8", "9": "9", "10": "10"},
    "Fedora": {"all": "43"},
    "macOS": {"all": "15"},
}


def yaml_of(role: str, *folders: str) -> list[Path]:
    paths = [path for path in repository.files() if path.parts[:2] == ("roles", role)]
    return [path for path in paths if path.suffix in WRITTEN and path.parts[2] in folders]


@pytest.mark.parametrize("role", roles())
def test_defaults_and_spec_have_the_same_names(role: str) -> None:
    defaults = load(f"roles/{role}/defaults/main.yml")
    wanted = [name for name, option in options(role).items() if not option.get("required")]
    assert sorted(defaults) == sorted(wanted)


@pytest.mark.parametrize("role", roles())
def test_literal_defaults_equal_those_of_the_spec(role: str) -> None:
    spec = options(role)
    literal = {k: v for k, v in load(f"roles/{role}/defaults/main.yml").items() if "{{" not in str(v)}
    assert {name: spec[name].get("default") for name in literal} == literal


@pytest.mark.parametrize("role", roles())
def test_every_option_is_described(role: str) -> None:
    assert [name for name, option in options(role).items() if not option.get("description")] == []


@pytest.mark.parametrize("role", roles())
def test_a_length_of_time_names_its_unit(role: str) -> None:
    timed = re.compile(r"_(timeout|after|seconds|deadline|ticktime|time_limit|longest_task)$")
    described = {name: one["description"] for name, one in options(role).items() if timed.search(name)}
    assert [name for name, said in described.items() if "seconds" not in said.lower()] == []


def test_readme_tables_and_defaults_are_current() -> None:
    stale = [str(path.relative_to(ROOT)) for path in render.outdated()]
    assert stale == [], "run ./inv render"


def test_the_manual_lists_every_role() -> None:
    assert sorted(re.findall(r"\.\./roles/(\w+)/README\.md", text("docs/reference/ansible.md"))) == roles()


@pytest.mark.parametrize("role", roles())
def test_variables_carry_the_name_of_their_role(role: str) -> None:
    named = list(options(role))
    for path in yaml_of(role, "defaults", "vars"):
        named += load(path) or {}
    for path in yaml_of(role, "tasks", "handlers"):
        named += [first or second for first, second in DEFINES.findall(text(path))]
    assert [name for name in named if not name.startswith((f"{role}_", f"__{role}_"))] == []


@pytest.mark.parametrize("role", roles())
def test_each_template_of_an_entry_exists(role: str) -> None:
    names = [
        name
        for path in yaml_of(role, "tasks", "vars")
        for name in re.findall(r"\btemplate: ([\w./-]+)", text(path))
    ]
    assert [name for name in names if not (ROOT / f"roles/{role}/templates/{name}").is_file()] == []


@pytest.mark.parametrize("role", roles())
def test_vars_merge_no_mappings(role: str) -> None:
    """An entry is written out as plain YAML, and a filter computes the rest."""
    assert [str(path) for path in yaml_of(role, "vars") if re.search(r"\bcombine\b", text(path))] == []


def nested_conditions(variables: str) -> list[str]:
    expressions = re.findall(r"\{\{.*?\s\}\}", variables, re.S)
    return [one for one in expressions if len(re.findall(r"\sif\s|\bternary\b", one)) > 1]


@pytest.mark.parametrize("role", roles())
def test_an_expression_in_vars_has_at_most_one_condition(role: str) -> None:
    assert [one for path in yaml_of(role, "vars") for one in nested_conditions(text(path))] == []


def test_conditions_are_counted_for_each_expression() -> None:
    assert nested_conditions("a: {{ {1: {}} if b\n  else (2 if c else 3) }}")
    assert not nested_conditions("a: {{ 1 if b else 2 }}/{{ c | ternary(3, 4) }}")


def test_containers_and_clients_get_the_files_that_a_host_gets_for_an_application() -> None:
    (host,), (client,), (_, container) = (
        load(f"roles/celery_app/tasks/{name}.yml") for name in ("files", "client", "contained")
    )
    wanted = host["vars"]["__celery_app_files"]
    assert client["vars"]["__celery_app_files"] == wanted
    _, *mounted = container["ansible.builtin.set_fact"]["celery_app_contained"]["files"]
    contained = mounted + container["vars"]["__celery_app_files"]
    assert {one["path"]: one["mode"] for one in contained} == {one["path"]: one["mode"] for one in wanted}


def test_the_readme_of_rabbitmq_names_each_task_file() -> None:
    section = text("roles/rabbitmq/README.md").partition("## Task files")[2].partition("\n## ")[0]
    assert {path.stem for path in yaml_of("rabbitmq", "tasks")} - set(
        re.findall(r"`(\w+)`", section)
    ) == set()


@pytest.mark.parametrize("role", roles())
def test_no_role_speaks_of_another(role: str) -> None:
    # The role `service` is the one that others call, so its arguments are theirs to give.
    others = "|".join(other for other in roles() if other not in (role, "service"))
    foreign = re.compile(rf"(?<![\w.\-/])_{{0,2}}(?:{others})_\w+")
    found = []
    for path in yaml_of(role, "tasks", "handlers", "templates", "defaults", "vars"):
        # The comments in the defaults say what a stack sets.
        code = yaml.safe_dump(load(path)) if path.parent.name == "defaults" else text(path)
        body = re.sub(r"rabbitry\.stack\.\w+", "", code)
        own = re.compile(rf"\b_{{0,2}}{role}_\w+")
        words = [*FOREIGN.findall(body), *foreign.findall(own.sub("", body))]
        found += [f"{path}: {word}" for word in words]
    assert found == []


@pytest.mark.parametrize(
    "role", [role for role in roles() if (ROOT / f"roles/{role}/meta/main.yml").exists()]
)
def test_platforms_are_those_of_the_table(role: str) -> None:
    for platform in load(f"roles/{role}/meta/main.yml")["galaxy_info"]["platforms"]:
        name = {"EL": "RHEL"}.get(platform["name"], platform["name"])
        known = CODENAMES[name]
        states = {one: support(name, known[one])["state"] for one in platform["versions"]}
        assert set(states.values()) <= {TESTED, EXPECTED}, f"{name}: {states}"


@pytest.mark.parametrize("release", oldest_supported_systems())
def test_the_readme_names_the_oldest_release_of_each_system(release: str) -> None:
    assert re.search(rf"^\| .*\b{re.escape(release)}\b.* \|", text("README.md"), re.M)


@pytest.mark.parametrize("role", ["rabbitmq", "redis"])
def test_on_a_mac_files_may_have_the_group_of_their_directory(role: str) -> None:
    trees = load(f"roles/{role}/vars/Darwin.yml")[f"__{role}_trees"]
    assert trees and [tree["path"] for tree in trees if "group" in tree] == []


@pytest.mark.parametrize("role", roles())
def test_readme_begins_with_the_results_and_a_short_play(role: str) -> None:
    assert list(readme_results(role)) == ["packages", "files", "services"]
    assert text(f"roles/{role}/README.md").splitlines().index("```yaml") <= 10
    first = readme_examples(role)[0]
    assert len(first.splitlines()) <= 10
    assert f"rabbitry.stack.{role}" in yaml.safe_load(first)[0]["roles"]


def refusals(used: list[str], variables: dict[str, object]) -> list[str]:
    """What Ansible's check of the arguments of the roles `used` says against `variables`."""
    specs = {name: option for role in used for name, option in options(role).items()}
    return ArgumentSpecValidator(specs).validate(variables).error_messages


@pytest.mark.parametrize("role", roles())
def test_the_examples_of_a_readme_pass_the_specs_of_their_roles(role: str) -> None:
    for example in map(yaml.safe_load, readme_examples(role)):
        (play,) = example if isinstance(example, list) else [{"roles": [role], "vars": example}]
        used = [name.removeprefix("rabbitry.stack.") for name in play["roles"]]
        variables = play.get("vars", {})
        assert refusals(used, variables) == []
        assert ("celery_app" in used) == ({"celery_app_source", "celery_app_module"} <= set(variables))


@pytest.mark.parametrize(
    ("role", "variables"),
    [
        ("redis", {"redis_pasword": "x"}),
        ("redis", {"redis_port": "high"}),
        ("redis", {"redis_package": "keydb"}),
        ("rabbitmq", {"rabbitmq_users": [{"name": "shop"}]}),
        ("monitoring", {}),
    ],
)
def test_a_wrong_example_would_be_refused(role: str, variables: dict[str, object]) -> None:
    assert len(refusals([role], variables)) == 1


@pytest.mark.parametrize("role", roles())
def test_no_text_counts_as_true(role: str) -> None:
    """`-e` and an INI inventory give `false` as a text, which the check of a role's arguments accepts."""
    switches = "|".join(name for name, option in options(role).items() if option.get("type") == "bool")
    # Alone between braces it goes to a module, which converts it.
    unconverted = re.compile(
        rf"^(?! *#).*(?<![\w`])(?:{switches or '$^'})\b(?!:|`| \| bool|(?= }}}}\"$)).*", re.M
    )
    paths = yaml_of(role, "tasks", "templates", "defaults", "vars")
    assert [line for path in paths for line in unconverted.findall(text(path))] == []
