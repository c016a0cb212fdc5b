"""Saves most of the processor time that Ansible takes for templates.

Ansible runs each task in a fork of its main process. Without this, each fork loads the filters and compiles
the templates of all variables that it needs again, and evaluates a variable again for each template that uses
it. And the lookup `template` copies all variables with all that is in them for each file, only to add some.
"""

from __future__ import annotations

import copy
import gc
import io
import marshal
import os
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping
from operator import is_
from types import CodeType
from typing import Any

from ansible._internal._templating import _jinja_bits
from ansible._internal._templating._jinja_bits import AnsibleEnvironment, TemplateContext
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import filter_loader, lookup_loader, test_loader

DOCUMENTATION = """
name: templates
type: aggregate
short_description: Compiles and evaluates templates of variables once
description:
  - Ansible compiles the templates of variables in each task again, and evaluates them at each use. With this
    callback each is compiled once in a run of a playbook, and evaluated once in a task. Prints nothing.
requirements:
  - enable in configuration
"""

# One of each file with filters or tests that the inventory and the roles use.
FILTERS = ("rabbitry.stack.apps", "ansible.builtin.combine")
TESTS = ("ansible.builtin.skipped",)
# Smaller dictionaries are the locals of a template.
LARGE, MOST_KNOWN = 100, 20


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "rabbitry.stack.templates"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self.compiled = Compiled()
        AnsibleEnvironment.compile = self.compiled.instead_of(AnsibleEnvironment.compile)
        _jinja_bits._flatten_and_lazify_vars = Evaluated().instead_of(_jinja_bits._flatten_and_lazify_vars)

    def v2_playbook_on_start(self, playbook: object) -> None:
        """Load the filters before the first fork."""
        for name in FILTERS:
            filter_loader.get(name)
        for name in TESTS:
            test_loader.get(name)
        lookup = lookup_loader.get("ansible.builtin.template")
        sys.modules[type(lookup).__module__].deepcopy = copy.copy  # type: ignore[attr-defined]
        # A fork that searches the playbook's objects for garbage has to copy all of them.
        gc.freeze()
        gc.set_threshold(50_000)

    def v2_playbook_on_task_start(self, task: object, is_conditional: bool) -> None:
        """Take over what the forks of earlier tasks have compiled."""
        self.compiled.read()


class Evaluated:
    """The values that templates have found for the variables of a task so far."""

    def __init__(self) -> None:
        # The last value is Ansible's own dictionary, which evaluates a variable at its first use.
        self.known: dict[tuple[int, int], tuple[Mapping[str, Any], list[Any], Any]] = {}

    def instead_of(self, lazily: Callable[..., Iterable[Any]]) -> Callable[..., Iterable[Any]]:
        """A function that gives all templates the same dictionary, as long as no variable has changed."""

        def once(variables: Mapping[str, Any]) -> Iterable[Any]:
            if type(variables) is not dict or len(variables) < LARGE:
                return lazily(variables)
            key = id(variables), id(TemplateContext.current().templar)
            _, values, evaluated = self.known.get(key, (None, [], None))
            if len(values) != len(variables) or not all(map(is_, variables.values(), values)):
                if len(self.known) >= MOST_KNOWN:
                    self.known.clear()
                (evaluated,) = lazily(variables)
                self.known[key] = variables, list(variables.values()), evaluated
            return [evaluated]

        return once


class Compiled:
    """The code of templates by their text. Forks write theirs to a file, which has no name."""

    def __init__(self) -> None:
        self.codes: dict[str, CodeType] = {}
        self.file = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115
        self.known = 0

    def instead_of(self, compile_: Callable[..., Any]) -> Callable[..., Any]:
        """A method for the environment of templates that compiles only unknown ones."""

        def compile_once(environment: Any, source: Any, *arguments: Any, **options: Any) -> Any:
            # Others are parsed already, come from a file, or have other delimiters.
            if not isinstance(source, str) or arguments or options or environment.overlayed:
                return compile_(environment, source, *arguments, **options)
            text = str.__str__(source)
            if text not in self.codes:
                self.codes[text] = code = compile_(environment, source)
                self.file.write(marshal.dumps((text, code)))
            return self.codes[text]

        return compile_once

    def read(self) -> None:
        """Read what was written since the last time."""
        descriptor = self.file.fileno()
        new = io.BytesIO(os.pread(descriptor, os.fstat(descriptor).st_size - self.known, self.known))
        self.known += len(new.getbuffer())
        while new.tell() < len(new.getbuffer()):
            text, code = marshal.load(new)
            self.codes[text] = code
