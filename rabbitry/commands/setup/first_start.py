"""Gives the project of the current folder its servers: those that are there, or else the machine's stack."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path

from rabbitry.detect import own_settings
from rabbitry.dev.install_question import Question
from rabbitry.dev_shared import dev_state, own_broker
from rabbitry.dev_shared.own_broker import Address
from rabbitry.errors import StackError
from rabbitry.found import choice, model, probe
from rabbitry.found import environment as found_environment
from rabbitry.found.choice import NotThere, Place
from rabbitry.found.environment import FoundEnvironment
from rabbitry.stack.environment import RUNS_ON, Environment
from rabbitry.stack.model import Stack


def environment_here(on: str, *, is_agreed: bool, may_find: bool = False) -> Environment | None:
    """Return the environment of the current folder's project; None if the folder belongs to no project.

    With `may_find`, a project that is in no stack gets an environment for found servers. Any other is added
    to the machine's stack; StackError, with nothing written, if there is none and the user wants none.
    """
    folder = own_settings.top_for_dev(Path.cwd()) if on in ("", *RUNS_ON) else None
    if folder is None:
        return None
    if may_find and not on and not found_environment.is_in_stack(folder):
        return found_environment.begin(folder, own_settings.OF_DEV, is_agreed=is_agreed)
    return _joined(folder, on, {}, is_agreed=is_agreed)


def on_found_servers(found: FoundEnvironment, run: Callable[[], object]) -> Environment | None:
    """Call `run`, which runs the project on found servers, and return None. If a server is missing, add the
    project to the machine's stack instead, and return that environment.
    """
    places: Mapping[str, Place] | None = None
    with dev_state.preparing(found, found.app()):
        try:
            _prepare(found)
            run()
            return None
        except NotThere as error:
            places = error.places
        finally:
            if places is not None or not found.agreed():
                found_environment.forget(found, own_settings.OF_DEV)
    return _joined(found.folder, "", places, is_agreed=found.is_agreed)


def _prepare(found: FoundEnvironment) -> None:
    """Write the model with which `dev` starts; NotThere if it is known by now that a server is missing."""
    if found.agreed():
        if (last := own_broker.read(found, found.app())) and not choice.still_answers(last):
            # The project may have another address by now.
            own_broker.path(found, found.app()).unlink()
        return
    model.write(found)
    usual = (probe.log_in(Address.of(url)) for url in choice.DEFAULTS.values())
    if not found_environment.machine_stack(found.folder) and any(usual):
        return
    # Where the project probably has no servers, its import may fail for just that reason.
    from rabbitry.dev import without_dev

    try:
        chosen = without_dev.choose_addresses(found, Stack.load(found.stack), builds=True)
    except (NotThere, choice.NotUsed):
        raise
    except StackError:
        chosen = None
    if not chosen:
        raise NotThere("the project's addresses are not known", "./inv dev")


def _joined(folder: Path, on: str, places: Mapping[str, Place], *, is_agreed: bool) -> Environment:
    """Add the project to the machine's stack, after a question that names what that installs. `places` are
    the project's addresses, if they are known.
    """
    from rabbitry.commands.setup.init import joined_as_it_is

    question = Question(folder, on, places, is_agreed)
    environment = replace(joined_as_it_is(folder, question.ask), on=on, adds_rabbitmq=question.adds_rabbitmq)
    question.write(environment)
    return environment
