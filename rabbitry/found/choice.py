"""Decides whether the servers at a project's own addresses are used, and asks before their first use."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from urllib.parse import urlsplit

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.dev_loader import ADDRESSES
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some_names

from rabbitry import report
from rabbitry.controller import programs
from rabbitry.detect.edit_hint import edit_command
from rabbitry.dev_shared import own_broker
from rabbitry.dev_shared.own_broker import AMQP, NAMES, REDIS, Address, OwnBroker, Report, without_password
from rabbitry.errors import Fault, StackError
from rabbitry.found import model, probe
from rabbitry.found.environment import FoundEnvironment, machine_stack, others_in_dev
from rabbitry.found.start_commands import login_command, start_command
from rabbitry.stack.model import Stack

BROKER, BACKEND = ADDRESSES["broker"], ADDRESSES["backend"]
ROLES = {BROKER: "broker", BACKEND: "result backend"}
DEFAULTS = {REDIS: "redis://localhost:6379/0", AMQP: "amqp://guest:guest@localhost:5672//"}


@dataclass(frozen=True)
class Place:
    """The URL at which a project gets its broker or its results; `answer` is None if no server is there.

    `reason` says why the URL is not the project's own, and is "" if it is.
    """

    url: str
    answer: probe.Answer | None
    reason: str = ""

    @property
    def address(self) -> Address:
        return Address.of(self.url)

    @property
    def works(self) -> bool:
        return self.answer is not None and not self.answer.refusal


class NotThere(StackError):
    """Raised when a project needs a stack's servers; `places` are by the variables BROKER and BACKEND."""

    places: Mapping[str, Place] = {}


class NotUsed(StackError):
    """Raised when a project's server refuses it or has stopped, or the user does not want it used."""


def choose(environment: FoundEnvironment, found: Report, needed: Collection[str]) -> tuple[OwnBroker, str]:
    """Use the servers that answer at the project's addresses, and write the model for them. Returns the
    broker, and the reason for which an address was replaced, or "".

    `needed` names the variables without which the import fails. NotThere if a server is missing, and
    NotUsed if one cannot be used.
    """
    own, backend = {BROKER: found.broker}, Address.of(found.backend)
    # A backend on another machine is the project's own affair, as its database is.
    if BACKEND in needed or (backend.kind == REDIS and not backend.is_remote):
        own[BACKEND] = found.backend
    places = {name: _place(name, url, is_unset=name in needed) for name, url in own.items()}
    _refuse_unusable(environment, places)
    variables = {name: place.url for name, place in places.items() if place.reason}
    broker = OwnBroker(report=found, url=places[BROKER].url, variables=variables)
    _ask(environment, places, broker)
    report.warnings(_shared_queues(environment, broker))
    model.write(environment, broker, places[BACKEND].url if BACKEND in places else "")
    return broker, next((place.reason for place in places.values() if place.reason), "")


def still_answers(broker: OwnBroker) -> bool:
    """Whether the addresses of this machine that a project had last time still work."""
    addresses = map(Address.of, {broker.url, broker.report.backend or broker.url})
    return all(probe.log_in(one) == probe.Answer() for one in addresses if one.is_this_machine and one.kind)


def _place(name: str, url: str, *, is_unset: bool) -> Place:
    """Try the project's `url`, or the nearest URL on this machine if it names another one or is not set."""
    address, own = Address.of(url), f"the project's {ROLES[name]} {without_password(url)}"
    if is_unset:
        urls = [DEFAULTS[REDIS], DEFAULTS[AMQP]] if name == BROKER else [DEFAULTS[REDIS]]
        reason = f"the project reads `{name}`, which is not set"
    elif not address.kind or (address.kind == REDIS and not address.place.isdecimal()):
        return Place(url, None)
    elif address.is_this_machine:
        urls, reason = [url], ""
    elif address.is_remote:
        # Its login is not for a server of this machine.
        urls, reason = [DEFAULTS[address.kind]], f"{own} is on another machine"
    else:
        parts = urlsplit(url)
        login, at, _ = parts.netloc.rpartition("@")
        urls = [parts._replace(netloc=f"{login}{at}localhost:{address.port}").geturl()]
        reason = f"{own} names a container"
    places = [Place(one, probe.log_in(Address.of(one)), reason) for one in urls]
    return next((place for place in places if place.works), places[-1])


def _refuse_unusable(environment: FoundEnvironment, places: Mapping[str, Place]) -> None:
    agreed = environment.agreed()
    new = [place for place in places.values() if without_password(place.url) not in agreed]
    is_refused = any(place.answer and place.answer.refusal for place in new)
    stack = machine_stack(environment.folder, asks_docker=is_refused) if new else None
    theirs = {name: place for name, place in places.items() if place not in new or not _is_of(stack, place)}
    faults = [
        fault for name, place in theirs.items() if (fault := _fault(environment, name, place, place in new))
    ]
    if faults:
        raise NotUsed.of(dict.fromkeys(faults))
    if lacking := [name for name, place in places.items() if name not in theirs or not place.works]:
        url = without_password(places[lacking[0]].url)
        error = NotThere(
            f"the project's {ROLES[lacking[0]]} {url} is no server that `dev` has found", "./inv dev"
        )
        error.places = places
        raise error


def _is_of(stack: Stack | None, place: Place) -> bool:
    """Whether the project gets the server at `place` from the machine's stack: the stack has set it up, or
    has the login for a managed one that the project lacks.
    """
    ends = {"rabbitmq-server": stack.endpoints.amqp, "redis-server": stack.endpoints.redis} if stack else {}
    return any(
        end and end.port == place.address.port and not (stack and service in stack.managed and place.works)
        for service, end in ends.items()
    )


def _fault(environment: FoundEnvironment, name: str, place: Place, is_new: bool) -> Fault | None:
    """The fault of a server that refuses the project's own login, or that was used and has stopped."""
    address, url = place.address, without_password(place.url)
    if place.works or (is_new and (place.reason or not place.answer)):
        return None
    server = f"{NAMES[address.kind]} at {address.host}:{address.port}"
    if place.answer:
        message = f"{server} refuses the project's {ROLES[name]} {url}: {place.answer.refusal}"
        if address.kind == AMQP and (command := login_command(address, place.answer.refusal)):
            return Fault(message, command)
        edit = edit_command(environment.folder, place.url.rpartition("@")[2].partition("?")[0] or "amqp://")
        return Fault(message, f"{edit}   # correct that address, or set {name}")
    other = "./inv destroy   # or start that server; after `destroy`, `dev` offers to install one"
    return Fault(f"{server} does not answer", start_command(address, environment.folder) or other)


def _shared_queues(environment: FoundEnvironment, broker: OwnBroker) -> Iterator[Fault]:
    """Yield a warning for each other project whose running `dev` has one of this project's queues."""
    own = Address.of(broker.url)
    for other, pid in others_in_dev(environment):
        if not (theirs := own_broker.read(other, other.app())):
            continue
        address = Address.of(theirs.url)
        queues = [name for name in broker.report.queues if name in theirs.report.queues]
        if queues and (address.port, address.place) == (own.port, own.place):
            place = "virtual host" if own.kind == AMQP else "database"
            yield Fault(
                f"`dev` in {other.folder} also takes the tasks of {some_names(queues)} at "
                f"{without_password(broker.url)}, and a worker drops the tasks that it does not know",
                f"kill {pid}   # stops that `dev`; or give one of the projects another {place}",
            )


def _ask(environment: FoundEnvironment, places: Mapping[str, Place], broker: OwnBroker) -> None:
    """Show the servers and ask whether to use them, unless the user has agreed to these addresses before."""
    urls = {name: without_password(place.url) for name, place in places.items()}
    if set(urls.values()) <= set(environment.agreed()):
        return
    queues = broker.report.queues
    count = probe.waiting(places[BROKER].address, queues, broker.client)
    tasks = f"{count:,} tasks wait" if count and count > 1 else f"{count or 'no'} task waits"
    tasks = "not checked: how many tasks wait" if count is None else tasks
    rows = [(f"  {ROLES[name]}", NAMES[places[name].address.kind], url) for name, url in urls.items()]
    of_broker, *others = report.aligned(rows)
    lines = [
        f"`{environment.app()}` can use servers that run on this machine:",
        f"{of_broker}  {tasks} in {some_names(queues, 2)}",
        *others,
        "Nothing is installed or changed there, but the workers take the tasks that wait.",
        "A port of this machine may be a tunnel to production.",
    ]
    report.note("\n".join(lines))
    if not environment.is_agreed and not report.confirm("Use these servers?"):
        is_dev = programs.typed_command().split()[1:2] == ["dev"]
        raise NotUsed("no task was taken", f"{programs.typed_command() if is_dev else './inv dev'} --yes")
    environment.agree(urls.values())
