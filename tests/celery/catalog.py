"""The applications of the suite, the versions of Celery and the brokers, and which of them share a stack."""

from __future__ import annotations

import ast
import functools
import itertools
from collections.abc import Hashable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from tests.pairs import covering

HERE = Path(__file__).parent
VERSIONS = {
    "5.3": ("celery==5.3.6", "kombu==5.3.7", "redis==5.0.8"),
    "5.6": ("celery==5.6.3", "kombu==5.6.2", "redis==6.4.0"),
    "5.7": ("celery==5.7.0", "kombu==5.7.0", "redis==8.2.1", "packaging"),
}
# How many applications a stack has room for: each takes one of Redis' 16 databases, or two.
BROKERS = {"rabbitmq": 16, "redis": 8}
# Who sends to the stack. `inside` is the release's Python with the environment of the services. The other two
# have a copy of the code, the same packages and the two URLs; `own_worker` also runs the workers itself.
INSIDE, OUTSIDE, OWN_WORKER = "inside", "outside", "own_worker"


@dataclass(frozen=True)
class Application:
    """A folder of applications/, and what its owner would have to say to Celery and to the inventory."""

    name: str
    # What plain Celery consumes only with `-Q`. The stack is not told.
    queues: tuple[str, ...] = ()
    workers: tuple[str, ...] = ("default",)
    # For `-P` and the worker's entry in the inventory.
    pool: str = ""
    beat: bool = False
    packages: tuple[str, ...] = ()
    # Whether `up` builds its environment from requirements.txt. That takes as long as all else that `up` does
    # for an application, so the others are given the one that the outside senders have.
    is_built: bool = False
    django_settings: str = ""
    # Whether its settings name the result backend, so that it gets only the broker's URL.
    own_results: bool = False
    signs: bool = False
    senders: tuple[str, ...] = (INSIDE, OUTSIDE)
    # As that of a scenario: where plain Celery cannot run it, and why.
    cannot: Mapping[str, str] = field(default_factory=dict, compare=False)

    @property
    def folder(self) -> Path:
        return HERE / "applications" / self.name

    @functools.cached_property
    def scenarios(self) -> dict[str, dict[str, str]]:
        """{name: its `cannot`}, read from the source: this Python may lack the packages to import it."""
        found = {}
        for path in sorted(self.folder.rglob("*.py")):
            for node in ast.parse(path.read_text(encoding="utf-8")).body:
                for decorator in getattr(node, "decorator_list", ()):
                    if ast.unparse(decorator).partition("(")[0] == "scenario":
                        keywords = getattr(decorator, "keywords", ())
                        found[node.name] = ast.literal_eval(keywords[0].value) if keywords else {}
        return found


EVERY_WAY = (INSIDE, OUTSIDE, OWN_WORKER)
APPLICATIONS = (
    Application("tutorial", is_built=True, beat=True, senders=EVERY_WAY),
    Application("options"),
    Application("calling", packages=("msgpack",)),
    Application("canvas", queues=("celery", "side")),
    Application("periodic", queues=("celery", "reports"), beat=True),
    Application("workers"),
    Application(
        "routing",
        queues=("general", "letters", "bulk.letters", "Media:HD", "thumbnails", "urgent", "night"),
        senders=EVERY_WAY,
    ),
    Application("exchanges", workers=("one", "two"), beat=True, senders=EVERY_WAY),
    Application("priorities", beat=True),
    Application("signed", pool="solo", beat=True, packages=("cryptography",), signs=True),
    Application("hooks", beat=True),
    Application("steps"),
    Application("several", queues=("celery", "ledger"), pool="gevent", packages=("gevent",)),
    Application(
        "website",
        queues=("celery", "reminders"),
        beat=True,
        packages=("django==5.2.*", "django-celery-beat"),
        is_built=True,
        django_settings="website.settings",
    ),
    Application("legacy", beat=True, own_results=True),
    Application(
        "quorum",
        cannot={"redis": "these queues are RabbitMQ's", "5.3": "Celery consumes quorum queues since 5.5"},
    ),
)


@dataclass(frozen=True)
class Stack:
    """Applications that one `up` sets up together."""

    version: str
    broker: str
    number: int = 1
    applications: tuple[Application, ...] = ()

    def __str__(self) -> str:
        return f"{self.version}-{self.broker}-{self.number}"

    def why_not(self, cannot: Mapping[str, str]) -> str:
        """The reason in `cannot` that holds for this version and broker, or ""."""
        keys = (self.version, self.broker, f"{self.version}-{self.broker}")
        return next((cannot[key] for key in keys if key in cannot), "")


def places_of(app: Application) -> list[Stack]:
    """Versions with brokers, so that each scenario meets each version and each broker on which it can run."""

    def pairs(place: Stack) -> set[Hashable]:
        names = [name for name, cannot in app.scenarios.items() if not place.why_not(cannot)]
        return set(itertools.product(names, (place.version, place.broker)))

    # The broker alternates from version to version, and from application to application.
    numbered = itertools.product(enumerate(VERSIONS), enumerate(BROKERS))
    ordered = sorted(numbered, key=lambda pair: (pair[0][0] + pair[1][0] + APPLICATIONS.index(app)) % 2)
    places = (Stack(version, broker) for (_, version), (_, broker) in ordered)
    return covering((place for place in places if not place.why_not(app.cannot)), pairs)


def stacks() -> Iterator[Stack]:
    """For each version and broker, as few stacks as hold the applications that `places_of` puts there."""
    for version, (broker, room) in itertools.product(VERSIONS, BROKERS.items()):
        possible = tuple(app for app in APPLICATIONS if Stack(version, broker) in places_of(app))
        for number, start in enumerate(range(0, len(possible), room), 1):
            yield Stack(version, broker, number, possible[start : start + room])
