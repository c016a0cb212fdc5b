"""Names the files and dependency groups that seem to be about production or workers, and were not used."""

from __future__ import annotations

import re
from collections.abc import Iterator, Set
from pathlib import PurePosixPath

from rabbitry.detect import database, packages
from rabbitry.detect.deployment.process import Stage, stage_of
from rabbitry.detect.deployment.shell import SERVERS
from rabbitry.detect.installation import Installation
from rabbitry.detect.layout import Layout

PRODUCTION = re.compile(r"(?<![a-z])(prod|production|prd)(?![a-z])", re.I)
PLATFORMS = re.compile(r"(fly|render|railway|heroku)\.\w+")
WORKERS = re.compile(rb"""(CELERYD_\w+|ExecStart) *=|\[program:|celery["',\s-]+(A|app|worker|multi)\b""")
# Endings of files that configure something, unlike code, prose, pages and data.
CONFIGURING = re.compile(r"|\.(ya?ml|toml|ini|cfg|conf|env|sh|service|j2|tf|hcl|nomad|json|prod\w*|default)")
# A README, and its copy in the description of a built package.
PROSE = re.compile(r"readme|pkg-info", re.I)
# {ending of a file for production: the variable that would name it}
NAMED_BY = {".py": "stack_app_django_settings or stack_app_environment", ".txt": "stack_app_requirements"}
# A folder with more such files than this is named as a whole.
MOST = 3


def files(layout: Layout, used: Set[PurePosixPath]) -> Iterator[str]:
    """A line for each such file that is not among the `used` ones, with what to do."""
    starts = [*layout.deployments.starts(bool)]
    read = {file for start in starts for file in (start.command.file, start.process.deployment)}
    read -= {start.command.file for start in starts if "multi" in start.command.words}
    found: dict[PurePosixPath, dict[str, str]] = {}
    for file in sorted(name for name in layout.files.names - read if stage_of(name) != Stage.DEVELOPMENT):
        is_configuring = CONFIGURING.fullmatch(file.suffix) and not PROSE.match(file.name)
        if is_configuring and WORKERS.search(layout.files.text(file)):
            what = "seems to describe services; write them into stack_programs or stack_workers"
        elif file in used:
            continue
        elif file.suffix in NAMED_BY and PRODUCTION.search(file.name):
            what = f"seems to be for production; if a server needs it, name it in {NAMED_BY[file.suffix]}"
        elif is_configuring and (PRODUCTION.search(str(file)) or PLATFORMS.fullmatch(file.name)):
            what = "seems to be for production; copy what a server needs of it"
        else:
            continue
        found.setdefault(file.parent, {})[str(file)] = what
    for folder, own in found.items():
        lines = {f"{folder}/": max(own.values())} if folder.parts and len(own) > MOST else own
        yield from (f"{name} {what}" for name, what in lines.items())


def groups(layout: Layout, installed: Installation) -> Iterator[str]:
    """A line for each such dependency group or extra that a release does not get, with what to do."""
    brought = installed.required_names(layout.files, layout.home)
    for title, variable, offered in (
        ("dependency group", "stack_app_groups", packages.groups),
        ("extra", "stack_app_extras", packages.extras),
    ):
        for name, own in offered(layout.files, layout.home).items():
            lacking = sorted(own - brought)
            serving = [one for one in lacking if one in SERVERS or database.DRIVER.fullmatch(one)]
            is_named = lacking and (PRODUCTION.search(name) or re.search("worker|celery|server", name))
            if (serving or is_named) and stage_of(name) != Stage.DEVELOPMENT:
                has = (serving or lacking)[0]
                yield f"the {title} `{name}` has {has}; if a server needs it, add it to {variable}"
