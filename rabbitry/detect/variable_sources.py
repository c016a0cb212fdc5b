"""Gathers the values that a project's files and the user's shell have for its environment variables."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import dotenv_databases

from rabbitry.detect.deployment import dotenv
from rabbitry.detect.deployment.deployments import Start
from rabbitry.detect.deployment.process import Stage, Stated
from rabbitry.detect.dev_commands import Development
from rabbitry.detect.environment import Variable
from rabbitry.detect.layout import Layout
from rabbitry.detect.observed import Observation
from rabbitry.detect.values import Witnesses


def witnesses(
    layout: Layout, starts: Sequence[Start], seen: Observation | None, *, django: bool
) -> Witnesses:
    """The Witnesses of a project. `starts` are the commands of its web server and worker; the last wins."""
    files, source = layout.files, layout.source
    examples, given, deployed = dotenv.examples(files, source), dict[str, Stated](), dict[str, Stated]()
    for start in starts:
        given |= start.command.environment
        deployed |= start.command.environment if start.process.stage < Stage.DEVELOPMENT else {}
    # Code may load such a file in a way that the import does not show.
    folders = {folder for name in files.python() for folder in name.parents if folder.is_relative_to(source)}
    paths = sorted({folder / name for folder in folders for name in dotenv_databases.LOADED} & files.names)
    sent = {name: one for path in paths for name, one in dotenv.read(files, path).items() if one.text}
    own = seen.in_dotenv(files) if seen else sent if Development(layout).reads_dotenv() else {}
    before = given
    if not own:
        # `dev` gives a process the nearest `.env`. Without a file of values, the examples stand for one.
        nearest = (dotenv.read(files, folder / ".env") for folder in (source, *source.parents))
        before = next(filter(None, nearest), {}) | given
        before = before if any(one.is_private for one in before.values()) else examples | before
    before = before | (seen.of_shell() if seen else {})
    hosts = {process.name.text for process in layout.deployments.processes if process.image} - {""}
    imported = {*seen.uses.modules} if seen and not seen.uses.error else set()
    return Witnesses(files.root, deployed, examples | given, sent | own, own, before, hosts, imported, django)


def of_databases(sent: Mapping[str, Stated]) -> Iterator[Variable]:
    """The variables by which a `.env` that is sent with the code names a database, however they are read."""
    texts = {name: one.text for name, one in sent.items()}
    names = dotenv_databases.names(texts, with_hosts=not dotenv_databases.names(texts, with_hosts=False))
    return (Variable(name, sent[name].file, sent[name].line) for name in names)
