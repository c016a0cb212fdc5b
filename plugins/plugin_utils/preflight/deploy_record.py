"""Records the arguments that the role celery_app gives its modules, so that `deploy` can do without Ansible.

They are read from the role's tasks, which stay the one place that says how variables become arguments.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cache
from typing import Any, cast

import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.template import trust_as_template

from ...module_utils.releases.arguments import RELEASE, ROLLOUT
from ..collection import COLLECTION
from ..explanation import inventory_names
from ..inventory.resolve import Resolver, Vars
from ..plan.gather import copy_resolved
from ..run_record import DeployRecord
from ..schema.app_types import App
from ..source.application import KEYS, ROLE, Application
from . import deploy

# What a task takes from the tasks before it, or from the run.
OF_RELEASE_RUN = {"source", "package", "existing", "venv", "packages", "facts", "before_servers", "again"}
OF_ROLLOUT_RUN = {"release", "venv", "part", "by", "run", "later"}
# Many templates use them, so they are resolved first.
COMMON = ["__celery_app_layout", "__celery_app_suffix"]


def deploy_record(
    app: App, source: Application, values: Vars, resolver: Resolver, locate: Callable[[str], str]
) -> DeployRecord | None:
    """The record for an application whose role has the resolved variables `values`. None unless its release
    is a copy of a folder's files that runs in an environment which Rabbitry builds.
    """
    of_source = {key: value for key, value in app.items() if key in (*KEYS.values(), "own_set", "index")}
    is_as_fetched = all(values.get(ROLE[name]) == of_source[key] for name, key in KEYS.items())
    if not source.root or app["venv"] or not is_as_fetched:
        return None
    variables = {**_role_variables("defaults"), **resolver.given, **_role_variables("vars"), **values}
    variables |= resolver.values(COMMON, variables)[0] | {"__celery_app_has_last_workers": True}

    def arguments(templates: Vars, left_out: set[str], specification: Mapping[str, object]) -> Any:
        wanted = {name: trust_as_template(text) for name, text in templates.items() if name not in left_out}
        copied = copy_resolved(wanted, values)
        template = resolver.templates(variables)
        given = {name: copied[name] if name in copied else template(text) for name, text in wanted.items()}
        return ArgumentSpecValidator(specification).validate(given).validated_parameters

    release = _role_file("tasks/use_release")[0]["module_defaults"]["rabbitry.stack.release"]
    release |= {"commands": "{{ celery_app_release_commands if celery_app_release_first else [] }}"}
    rollout = _role_file("tasks/replace_programs")[0]["rabbitry.stack.rollout"]
    paths = {"source": str(source.root), "requirements": app["requirements"] and locate(app["requirements"])}
    names = (name for name in values if name.startswith("celery_app_"))
    return {
        "app": cast(App, {**of_source, **paths, "name": app["name"], "label": app["label"]}),
        "packages": deploy.packages_checksum(source),
        "source_variables": {name: value for name, value in values.items() if name in deploy.SOURCES},
        "release": arguments(release, OF_RELEASE_RUN, RELEASE),
        "rollout": arguments(rollout, OF_ROLLOUT_RUN, ROLLOUT),
        "inventory_names": {name: inventory_names(name, resolver.given, app["name"]) for name in names},
    }


def _role_file(name: str) -> Any:
    text = (COLLECTION / f"roles/celery_app/{name}.yml").read_text(encoding="utf-8")
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


@cache
def _role_variables(folder: str) -> Vars:
    variables = _role_file(f"{folder}/main").items()
    return {name: trust_as_template(value) if isinstance(value, str) else value for name, value in variables}
