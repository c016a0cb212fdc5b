"""What every command has in common: its environment is found, its errors are shown, its exit code is kept."""

from __future__ import annotations

import atexit
import gc
import inspect
import os
import re
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from importlib import import_module
from inspect import Parameter, Signature, signature
from types import ModuleType
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.errors import HintedError, Unexpected
from invoke.collection import Collection
from invoke.context import Context
from invoke.exceptions import Exit, ParseError
from invoke.parser.argument import Argument
from invoke.parser.context import ParserContext
from invoke.program import Program
from invoke.tasks import Task

from rabbitry import report, unexpected
from rabbitry.ansible import vault_password
from rabbitry.cli import completion, help_text, unknown_word, wrong_turns
from rabbitry.cli.nearest_option import corrected
from rabbitry.cli.words import (
    as_invoke_reads,
    own_and_passed_on,
    value_options,
    with_option_names,
    without_comment,
)
from rabbitry.errors import StackError
from rabbitry.events import unprinted
from rabbitry.installation import IS_INSTALLED, ROOT, check_version, for_this_installation, version
from rabbitry.stack import state_access
from rabbitry.stack.environment import Environment, find, find_or_machines
from rabbitry.stack.traits import DECLARED, Invocation, Traits, declared

# What commands that work on a stack have in common.
CHOOSING = """
--env, -e: the environment to use; its file is .rabbitry/NAME.yml in a project, or inventory/NAME.yml
--inventory, -i: use this inventory file instead
--on, -o: where the stack runs: `hosts`, or `compose` for containers on this machine
"""
WITHOUT = "\n--without: skip these hosts, for example because they are down; separate their names with commas"
ALL = "\n--all: in a project's folder, apply the command to all projects on the stack"
# A line of a command's docstring that tells about an option, with the deeper indented lines that continue it.
# An option that deletes, replaces or repeats something has no letter: elsewhere `-n` means "change nothing".
OPTION = re.compile(
    r"^(?P<indent> *)--(?P<name>[\w-]+)(?:, -(?P<letter>\w))?: "
    r"(?P<help>.*(?:\n(?P=indent) +\S.*)*)\n?",
    re.M,
)
# Invoke's words for what it does not know.
UNKNOWN = re.compile(r"No idea what '(.+)' is!")
WANTING = re.compile(r"Flag <Argument: ([\w-]+).*> needed value")


class Command(Task[Any]):
    """An Invoke task that runs the function of its name in `package`'s module `path`; `text` is its help.

    Its options are the function's parameters that have a line `--option: …` in `text` or in the function's
    docstring, and those that choose the environment, if the function wants one. The function is only imported
    when it is needed, because all of them together take half a second.
    """

    def __init__(
        self, path: str, text: str, traits: Traits | None = None, package: str = "rabbitry.commands"
    ) -> None:
        self.package, _, name = f"{package}.{path}".rpartition(".")
        self.text, self.traits = inspect.cleandoc(text), traits or Traits()
        DECLARED.setdefault(name, self.traits)
        super().__init__(self._run, name, positional=(), iterable=self.traits.repeated, auto_shortflags=False)
        self.__doc__ = OPTION.sub("", for_this_installation(self.text)).rstrip()

    @property
    def function(self) -> Callable[..., int | None]:
        """The command's function, whose module is imported on first use."""
        found: Callable[..., int | None] = getattr(import_module(f"{self.package}.{self.name}"), self.name)
        return found

    @property
    def is_on_stack(self) -> bool:
        """Whether the function works on an environment, which the command's options choose."""
        return "environment" in signature(self.function).parameters

    @property
    def help_text(self) -> str:
        """The command's text with the lines about its own options."""
        lines = [found[0].strip() for found in OPTION.finditer(self.function.__doc__ or "")]
        return "\n".join([self.text, "", *lines])

    @property
    def option_lines(self) -> dict[str, re.Match[str]]:
        """What OPTION finds about each of the command's options, by option name."""
        text = for_this_installation(self.help_text) + (CHOOSING if self.is_on_stack else "")
        text += WITHOUT if self.traits.hosts in ("most", "any") else ""
        text += ALL if self.traits.projects == "one or all" else ""
        return {found["name"]: found for found in OPTION.finditer(text)}

    @property
    def option_help(self) -> dict[str, str]:
        return {name: " ".join(found["help"].split()) for name, found in self.option_lines.items()}

    def get_arguments(self, ignore_unknown_help: bool | None = None) -> list[Argument]:
        """Return the command's options for Invoke."""
        # Invoke takes each option's help out of the task when it makes the option.
        self.help, lines = self.option_help, self.option_lines
        return [
            Argument(
                names=[argument.names[0], *(lines[argument.names[0]]["letter"] or "")],
                kind=argument.kind,
                default=argument.default,
                help=argument.help,
                attr_name=argument.attr_name,
            )
            for argument in super().get_arguments()
        ]

    def argspec(self, body: Callable[..., Any]) -> Signature:
        """Return the signature from which Invoke makes options: the parameters that have a help text."""
        choosing = signature(self._on_stack).parameters.values() if self.is_on_stack else ()
        parameters = [*choosing, *signature(self.function).parameters.values()]
        if self.traits.projects == "one or all":
            parameters.append(Parameter("all", Parameter.KEYWORD_ONLY, default=False))
        # The option `json` is called `as_json` in the functions, which use the module of that name.
        options = [parameter.replace(name=parameter.name.removeprefix("as_")) for parameter in parameters]
        return Signature(
            [option for option in options if option.name.strip("_").replace("_", "-") in self.help]
        )

    def _run(self, context: Context, *values: Any, **options: Any) -> None:
        """Run the function; a HintedError becomes its message, a returned number the exit code."""
        try:
            if context.config.run.dry:
                # An option of Invoke for programs that Invoke runs; the commands run none by Invoke.
                raise StackError("`--dry` cannot tell what a command would do", "./inv up --check")
            check_version(ROOT)
            with (
                warnings_before_failure(),
                state_access.explained(ROOT),
                wrong_turns.explained(Invocation(self.name, self.traits, options)),
                vault_password.explained(),
            ):
                code = (self._on_stack if self.is_on_stack else self.function)(*values, **options)
        except HintedError as error:
            report.failure(error)
            if isinstance(error, StackError) and error.ending:
                report.note("\n" + "\n".join(error.ending))
            code = error.exit_code if isinstance(error, StackError) else 1
        except KeyboardInterrupt:
            report.note("interrupted")
            code = 130
        finally:
            report.complete_commands(None)
        if code:
            sys.exit(code)

    def _on_stack(
        self, env: str = "", inventory: str = "", on: str = "", without: str = "", **options: Any
    ) -> int | None:
        """The entrance of all commands that work on a stack: choose the environment, and pass the guards."""
        # Imported here, because `--list` and `--help` need none of it.
        from rabbitry.found.environment import FoundEnvironment
        from rabbitry.hosts import guard
        from rabbitry.projects import from_hosts, scope
        from rabbitry.roster.around import around
        from rabbitry.stack import at_work

        if "json" in options:
            options["as_json"] = options.pop("json")
        command = Invocation(self.name, traits := self.traits, dict(options))
        is_whole = traits.projects == "one or all" and options.pop("all", False)
        module = sys.modules[self.function.__module__]
        if traits.first and getattr(module, traits.first)(env=env, inventory=inventory, on=on, **options):
            return None
        chosen = _of_project(command, env, inventory, on)
        if isinstance(chosen, FoundEnvironment):
            # It has no hosts to guard.
            run = partial(self.function, chosen.select(), **options)
            if traits.found_servers != "finds":
                return run()
            from rabbitry.commands.setup import first_start

            if not (chosen := first_start.on_found_servers(chosen, run)):
                return None
        environment = scope.select_environment(chosen or find(env, inventory, on=on), is_whole=is_whole)
        from_hosts.learn_stack(environment, traits)
        guard.check(environment, command)
        with (
            at_work.around(environment, command),
            around(environment, command, without),
            from_hosts.kept_in_step(environment, command),
        ):
            return self.function(environment, **options)


def _of_project(command: Invocation, env: str, inventory: str, on: str) -> Environment | None:
    """Return the environment that the folder's project gets where `find` would not know it; else None."""
    from rabbitry.found.environment import for_command

    may_find = command.traits.found_servers == "finds"
    starts_project = (may_find or command.has(["servers_only"])) and not command.has(["check"])
    if starts_project and IS_INSTALLED and not (env or inventory):
        from rabbitry.commands.setup import first_start

        # Whoever types `--servers-only` has asked for the servers, and a script cannot answer.
        is_agreed = command.has(["yes"]) or not (may_find or report.can_confirm())
        return first_start.environment_here(on, is_agreed=is_agreed, may_find=may_find)
    if not (env or inventory or on) and (found := for_command(command)):
        return found
    if command.traits.projects == "removes" and command.has(["all", "app"]) and not inventory:
        # The folder of a deleted project leads to no stack any more.
        return find_or_machines(env, on)
    return None


@contextmanager
def warnings_before_failure() -> Iterator[None]:
    """A command's block. If it fails, the warnings of its runs are printed, since they may name the cause."""
    unprinted.take()
    try:
        yield
    except (HintedError, KeyboardInterrupt):
        if left := unprinted.take():
            report.warnings(left)
            report.note("")
        raise


def _interrupt(number: int, frame: object) -> None:
    """Handle SIGTERM and SIGHUP like Ctrl-C, so that no playbook goes on after this process has ended."""
    raise KeyboardInterrupt


class Commands(Collection):
    """The commands. Only those in `typed` are asked for their options, because that imports their code."""

    typed = ""

    def to_contexts(self, ignore_unknown_help: bool | None = None) -> list[ParserContext]:
        """The options of the typed commands, for Invoke's parser."""
        return [
            ParserContext(name, args=self[name].get_arguments())
            for name in self.task_names
            if name in self.typed
        ]


class CommandLine(Program):
    """Parses the command line as Invoke does, but with Rabbitry's help, errors and shell completion."""

    collection: Commands

    def core_args(self) -> list[Argument]:
        """Invoke's own options. Only those that print something keep their letter, because Invoke would
        silently take any other for its own, also behind a command.
        """
        options = super().core_args()
        for option in options:
            if option.names[0] not in ("help", "list", "version"):
                option.names = option.names[:1]
        return options

    def print_task_help(self, name: str) -> None:
        """Print the help of the command `name`."""
        command = self.collection[name]
        options = command.get_arguments()
        report.line(help_text.of_command(name, command.__doc__ or "", options, command.traits.word))

    def print_help(self) -> None:
        """Print all commands by their purpose, in the order in which they were defined."""
        commands = self.collection.tasks.items()
        report.line(
            help_text.overview((name, command.package, command.__doc__) for name, command in commands)
        )

    def parse_tasks(self) -> None:
        """Parse the command with its positional words; for an unknown word, suggest the closest one."""
        self.collection.typed = " ".join(self.argv[1:])
        self.core.unparsed = with_option_names(own_and_passed_on(self.core.unparsed)[0], self.collection)
        try:
            super().parse_tasks()
        except ParseError as error:
            raise self._unknown(error) from error

    def parse_cleanup(self) -> None:
        """Finish parsing; for an unknown command after `help`, suggest the closest one."""
        try:
            super().parse_cleanup()
        except ParseError as error:
            raise self._unknown(error) from error

    def parse_core_args(self) -> None:
        """Parse Invoke's own options; print a shell's completion script or values and exit, if asked to."""
        super().parse_core_args()
        if shell := self.args["print-completion-script"].value:
            report.foreign(completion.script(shell))
            raise Exit
        if self.args.complete.value and (values := self._values()) is not None:
            report.foreign("\n".join(values))
            raise Exit

    def _values(self) -> list[str] | None:
        """Return the values that a shell may complete the last word to; None for a command or an option."""
        words = self.argv[self.argv.index("--") + 2 :] if "--" in self.argv else []
        commands = self.namespace
        if commands is None or len(words) < 2 or words[0] not in commands.task_names:
            return None
        from rabbitry.cli import completion_values

        return completion_values.of(words, declared(words[0]).word, lambda: value_options(commands[words[0]]))

    def _unknown(self, error: ParseError) -> Exception:
        command = f"{error.context.name} " if error.context and error.context.name else ""
        if wanting := WANTING.match(str(error)):
            return StackError(f"the option `--{wanting[1]}` has no value", f"./inv {command}--help")
        found = UNKNOWN.match(str(error))
        if found is None:
            return error
        word = found[1]
        if word.startswith("-"):
            context = error.context or self.initial_context
            hint = corrected(self.argv[2:], word, context.flag_names()) or f"./inv {command}--help"
            return StackError(f"there is no option `{word}`", hint)
        return unknown_word.error(word, self.collection.task_names, behind=command.strip())


def start(tasks: ModuleType) -> None:
    """Run the command that the command line names."""
    # Most objects come from imports and stay. Searching them for garbage, also at the end, takes a sixth of
    # the time of a short command.
    gc.set_threshold(50_000)
    atexit.register(gc.freeze)
    report.spare_terminal()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, _interrupt)
    binary = completion.NAME
    commands = Commands.from_module(tasks)
    program = CommandLine(
        name="rabbitry",
        binary=binary,
        binary_names=[binary],
        namespace=commands,
        version=version(),
    )
    try:
        sys.argv[1:] = without_comment(sys.argv[1:], commands)
        words = as_invoke_reads(sys.argv[1:])
        if words[0] == "--help" and words[1:]:
            from rabbitry.cli import reading

            if reading.print_page(sys.argv[1:], commands.task_names):
                return
        program.run([sys.argv[0], "--write-pyc", *words])
    except StackError as error:
        report.failure(error)
        sys.exit(error.exit_code)
    except BrokenPipeError:
        # Whoever read the answer (head, less) has enough of it; Python must not flush into it at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    except Exception as error:
        report.failure(error if isinstance(error, HintedError) else unexpected.saved(Unexpected.of(error)))
        sys.exit(1)
