"""Records the arguments that the role celery_app gives its modules, so that `deploy` can do without Ansible.

They are read from the role's tasks, which stay the one place that says how variables become arguments.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any, cast

from ...module_utils.arguments.release import ARGUMENTS as RELEASE
from ...module_utils.arguments.rollout import ARGUMENTS as ROLLOUT
from ..collection import COLLECTION
from ..explanation import inventory_names
from ..inventory.resolve import Resolver, Vars
from ..plan.role_values import copy_resolved
from ..run_record import DeployRecord
from ..schema.app_types import App
from ..source.application import KEYS, ROLE, Application
from . import deploy, source_checks

# The arguments that a task takes from the tasks before it, or from the run.
OF_RELEASE_RUN = {"source", "package", "existing", "venv", "packages", "facts", "before_servers"}
OF_RELEASE_RUN |= {"again", "origin", "cache", "kept"}
OF_ROLLOUT_RUN = {"release", "venv", "part", "by", "run", "later"}
COMMANDS = {"commands": "{{ celery_app_release_commands if celery_app_release_first else [] }}"}
# The keys of an application by which messages name it and its variables.
NAMING = ("name", "label", "project")
# Many templates use them, so they are resolved first.
COMMON = ["__celery_app_layout", "__celery_app_suffix"]


def module_arguments(tasks: Sequence[Vars], module: str) -> dict[str, str]:
    """Return the arguments of a module in the one task that calls it, or that has its `module_defaults`."""
    given = (task.get("module_defaults", {}).get(module) or task.get(module) for task in tasks)
    (arguments,) = filter(None, given)
    return dict(arguments)


@dataclass(frozen=True, kw_only=True)
class Recorder:
    """Makes the records of one host, whose variables and facts `resolver` has.

    The functions are Ansible's: `load` parses YAML, `trust` lets a text be a template, `validate` returns
    a module's arguments as its specification converts and completes them, and `locate` resolves a path.
    """

    resolver: Resolver
    load: Callable[[str], Any]
    trust: Callable[[str], str]
    validate: Callable[[Mapping[str, object], Vars], Any]
    locate: Callable[[str], str]

    def record(self, app: App, source: Application, values: Vars) -> DeployRecord | None:
        """The record of an application whose role has the resolved variables `values`. None unless its
        release is a copy of a folder's files, and runs in an environment that Rabbitry builds.
        """
        of_source = {key: value for key, value in app.items() if key in (*KEYS.values(), *NAMING, "index")}
        is_as_fetched = all(values.get(ROLE[name]) == of_source[key] for name, key in KEYS.items())
        if not source.root or app["venv"] or not is_as_fetched:
            return None
        variables = {**self._variables, **values, "celery_app_replace_programs_arguments": {"is_last": True}}
        template = self.resolver.templates(variables | self.resolver.values(COMMON, variables)[0])

        def arguments(texts: Mapping[str, str], left_out: set[str]) -> Vars:
            wanted = {name: text for name, text in texts.items() if name not in left_out}
            copied = copy_resolved(wanted, values)
            return copied | {name: template(self.trust(wanted[name])) for name in wanted.keys() - copied}

        release = module_arguments(self._file("tasks/release"), "rabbitry.stack.release") | COMMANDS
        rollout = module_arguments(self._file("tasks/replace_programs"), "rabbitry.stack.rollout")
        requirements = app["requirements"] and self.locate(app["requirements"])
        own = {"source": str(source.root), "requirements": requirements}
        names = (name for name in values if name.startswith("celery_app_"))
        return {
            "app": cast(App, {**of_source, **own}),
            "checked": source_checks.subject(app, self.resolver.given),
            "packages": deploy.packages_checksum(source),
            "source_variables": {name: value for name, value in values.items() if name in deploy.SOURCES},
            "release": self.validate(RELEASE, arguments(release, OF_RELEASE_RUN)),
            "rollout": self.validate(ROLLOUT, arguments(rollout, OF_ROLLOUT_RUN)),
            "inventory_names": {
                name: inventory_names(name, self.resolver.given, "" if app.get("project") else app["name"])
                for name in names
            },
        }

    @cached_property
    def _variables(self) -> Vars:
        """The variables that the role's tasks see, in Ansible's order of precedence."""
        defaults, own = (
            {name: self.trust(value) if isinstance(value, str) else value for name, value in found.items()}
            for found in (self._file("defaults/main"), self._file("vars/main"))
        )
        return {**defaults, **self.resolver.given, **own}

    def _file(self, name: str) -> Any:
        return self.load((COLLECTION / f"roles/celery_app/{name}.yml").read_text(encoding="utf-8"))
