"""Hands an image's build the files with passwords so that they do not stay in Docker's build cache."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping

from ..releases.archive import Entry

# What compose/Dockerfile copies of them. BuildKit cannot be made to forget a layer, so there they are mounts.
SECRET = ("index.txt", "mirror.txt", "private/")
# A mount's content does not decide whether a step runs again, and this file does.
CHECKSUM = "private.sha256"


def protected(texts: Mapping[str, str], app: str, has_buildkit: bool) -> dict[str, str]:
    """Return the files of the build context of `app`, {path: text}, with a Dockerfile for the builder."""
    names = sorted(name for name in texts if name.startswith(SECRET))
    variables = "".join(texts[name] for name in names if name.startswith("private/"))
    texts = {**texts, CHECKSUM: hashlib.sha256(variables.encode()).hexdigest()}
    if not has_buildkit:
        return texts
    lines, mounts = [], ""
    for line in texts["Dockerfile"].splitlines(keepends=True):
        verb, *words = line.split() or [""]
        if verb == "COPY" and words[0] in SECRET:
            for name in (name for name in names if name.startswith(tuple(words[:-1]))):
                target = words[-1] + name.removeprefix("private/")
                mounts += f" --mount=type=secret,id={_id(app, name)},target={target},mode=0444,required"
            continue
        mounts = "" if verb == "FROM" else mounts
        lines.append(line.replace("RUN", f"RUN{mounts}", 1) if verb == "RUN" else line)
    # An empty secret is not mounted.
    texts |= {name: texts[name] or "\n" for name in names}
    return {**texts, "Dockerfile": "".join(lines), ".dockerignore": "\n".join(SECRET)}


def mounted(recipe: Iterable[Entry], app: str) -> dict[str, str]:
    """{id: path in the build context} of the secrets that the Dockerfile of `app` mounts."""
    entries = {entry.name: entry for entry in recipe}
    ids = {_id(app, name): name for name in entries if name.startswith(SECRET)}
    return {key: name for key, name in ids.items() if f"id={key},".encode() in entries["Dockerfile"].content}


def _id(app: str, name: str) -> str:
    return re.sub(r"\W", "-", f"{app}-{name}")
