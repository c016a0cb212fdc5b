"""Writes the variables of an inventory for a project, as lines of YAML that name the files they come from."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence

from rabbitry.detect.project import Project
from rabbitry.detect.steps import MIGRATE, Step
from rabbitry.detect.values import Entry, Kind
from rabbitry.detect.yaml_text import printable, scalar, sequence

LIKE = 'app = Celery("shop")', 'celery_app = create_app().extensions["celery"]'
PORT = 8000
NO_RESULTS = "stack_app_results: settings  # your code names no result backend; `redis` stores results"


def decisions(project: Project, source: str, requirements: str) -> dict[str, str]:
    """{name: YAML lines} of a project's inventory variables, with the paths `source` and `requirements`."""
    variables = {"stack_app_source": f"stack_app_source: {scalar(source)}"}

    def decide(name: str, value: str, *files: object) -> None:
        variables[name] = _line(f"{name}: {value}", *files)

    installed = project.installation
    if requirements:
        named_by = installed.requirements.where if installed.requirements else "the names of its files"
        decide("stack_app_requirements", scalar(requirements), named_by)
    for name, stated in {**project.others, "stack_app_django_settings": project.django_settings}.items():
        if stated:
            decide(name, scalar(stated.text), stated.where)
    for name, listed in (
        ("stack_app_constraints", installed.constraints),
        ("stack_app_groups", installed.groups),
        ("stack_app_extras", installed.extras),
        ("stack_app_packages", dict(sorted(installed.system.items()))),
        ("stack_app_directories", project.directories),
    ):
        if listed:
            decide(name, sequence(listed), *listed.values())
    if project.stores_no_results:
        variables["stack_app_results"] = NO_RESULTS
    if project.database:
        decide("stack_app_database_url", f'"{project.database.text}://"', project.database.file)
    blocks = {
        "stack_app_module": _module(project),
        "stack_app_environment": _environment(project),
        "stack_app_build_commands": _steps("stack_app_build_commands", project.steps.build),
        "stack_app_release_commands": _steps("stack_app_release_commands", project.steps.release),
        "stack_workers": _workers(project),
        "stack_programs": _programs(project),
    }
    return variables | {name: text for name, lines in blocks.items() if (text := "\n".join(lines))}


def _line(text: str, *files: object, remark: str = "from") -> str:
    """A line with a comment that names the files it comes from."""
    return f"{text}  # {remark} {printable(', '.join(dict.fromkeys(map(str, files))))}"


def command_text(words: Iterable[str]) -> str:
    """A command as one text, which the stack splits into these words again."""
    return " ".join(word if re.fullmatch(r"\$[A-Z]+", word) else shlex.quote(word) for word in words)


def _module(project: Project) -> Iterator[str]:
    if not project.modules:
        yield "# None was found. It is a name at the top of a module, made by a line such as"
        yield f"# `{LIKE[0]}`, or with Flask `{LIKE[1]}`."
        yield "# stack_app_module: shop.celery"
        return
    first, *others = project.modules
    if others:
        yield printable(f"# There is also {', '.join(f'`{other.text}`' for other in others)}.")
    yield _line(f"stack_app_module: {scalar(first.text)}", first.where)


def _environment(project: Project) -> Iterator[str]:
    """The lines of stack_app_environment: known values, and comments for those that the user has to add."""
    entries = [*([Entry("PYTHONPATH", project.path)] if project.path else []), *project.environment]
    entries.sort(key=lambda entry: [*Kind].index(entry.kind))
    return _block("stack_app_environment", [(entry.is_live, entry_line(entry)) for entry in entries])


def entry_line(entry: Entry) -> str:
    """The YAML line of an environment variable, with a comment on where it comes from."""
    text = f"{scalar(entry.name)}: {scalar(entry.value.text)}"
    return _line(text, entry.value.where, remark=entry.kind.value)


def _steps(variable: str, steps: Sequence[Step]) -> Iterator[str]:
    """The YAML lines that set the inventory `variable` to the commands `steps`; none if that is the
    default.
    """
    lines = []
    for step in [] if [(step.words, step.is_taken) for step in steps] == [(MIGRATE, True)] else steps:
        remark = "from" if step.is_taken else "if you want it,"
        lines.append(
            (step.is_taken, _line(f"- {scalar(command_text(step.words))}", step.where, remark=remark))
        )
    return _block(variable, lines)


def _block(variable: str, lines: Sequence[tuple[bool, str]]) -> Iterator[str]:
    """The YAML of `variable` from `lines`, pairs of (is active, text); inactive ones become comments."""
    has_live = any(is_live for is_live, _ in lines)
    yield from [f"{'' if has_live else '# '}{variable}:"] if lines else []
    yield from (f"{'  ' if is_live else '  # ' if has_live else '#   '}{line}" for is_live, line in lines)


def _workers(project: Project) -> Iterator[str]:
    """The lines of stack_workers; none if all are like the stack's default worker."""
    if any(worker.keys for worker in project.workers):
        yield "stack_workers:"
        for worker in project.workers:
            yield _line(f"  - name: {scalar(worker.name)}", worker.command.where)
            for key, value in worker.keys.items():
                text = scalar(value) if isinstance(value, str) else value
                yield f"    {key}: {sequence(value) if isinstance(value, list) else text}"


def _programs(project: Project) -> Iterator[str]:
    lines = []
    if project.web:
        own = [
            _line("- name: web", project.web.where),
            f"  command: {scalar(command_text(project.web.words))}",
        ]
        own.append(f"  port: {PORT}")
        if settings := project.web_settings:
            variables = f"{{DJANGO_SETTINGS_MODULE: {scalar(settings.text)}}}"
            own.append(_line(f"  environment: {variables}", settings.where))
        lines = [(project.web.is_installed, line) for line in own]
    for program in project.steps.programs:
        text = f"- {{name: {scalar(program.name)}, command: {scalar(command_text(program.words))}}}"
        remark = "from" if program.is_taken else "if it never ends,"
        lines.append((program.is_taken, _line(text, program.where, remark=remark)))
    return _block("stack_programs", lines)
