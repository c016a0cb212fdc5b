"""Tries, before anything is changed, whether uv could download a Python on this host."""

from __future__ import annotations

import base64
import http.client
import json
import os
import platform
import re
import ssl
import sys
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import unquote, urlsplit

from ..host import programs
from .pythons import is_list

# uv tries the first, then the second.
USUAL = (
    "https://releases.astral.sh/github/python-build-standalone/releases/download",
    "https://github.com/astral-sh/python-build-standalone/releases/download",
)
VARIABLES = ("UV_PYTHON_DOWNLOADS_JSON_URL", "UV_PYTHON_INSTALL_MIRROR")
SECONDS = 10
MACHINES = {"arm64": "aarch64"}


def obstacle(version: str, mirror: str, request: str = "") -> str:
    """Why uv could not download this Python `version` from `mirror`, or else from its usual servers, as a
    sentence without a password; "" if no obstacle is found. `request` may limit the patch levels.

    `request` is that of `pythons.Python`, which may allow only some patch levels.
    """
    os.environ.update(programs.download_variables)  # where urllib looks for the proxy
    mirror = mirror or next(filter(None, map(os.environ.get, VARIABLES)), "")
    if is_list(mirror):
        return _of_list(version, mirror, request or version)
    faults = []
    for place in [mirror] if mirror else USUAL:
        # Only uv knows the name of the file, and most servers show no folder.
        if not (fault := _fetch(place, is_folder=True)[1]):
            return ""
        faults.append(fault)
    return faults[0]


def _of_list(version: str, url: str, request: str) -> str:
    content, fault = _fetch(url)
    if fault:
        return fault
    system, machine = platform.system().lower(), MACHINES.get(platform.machine(), platform.machine())
    first, last = [int(patch) for patch in re.findall(r"=3\.\d+\.(\d+)", request)] or [0, sys.maxsize]
    try:
        is_listed = any(
            (build["name"], f"{build['major']}.{build['minor']}", build["os"], build["arch"]["family"])
            == ("cpython", version, system, machine)
            and first <= build["patch"] <= last
            for build in json.loads(content).values()
        )
    except (ValueError, KeyError, TypeError, AttributeError):
        return f"{_without_login(url)} is not a list of downloads in uv's format"
    return "" if is_listed else f"{_without_login(url)} has no Python {request} for {system} {machine}"


def _fetch(url: str, *, is_folder: bool = False) -> tuple[bytes, str]:
    """Read a URL or a local path, and return (its content, ""), or (b"", why that failed). With `is_folder`
    only check that it can be reached.
    """
    parts = urlsplit(url)
    try:
        if parts.scheme in ("file", ""):
            path = Path(unquote(parts.path))
            return (b"" if is_folder and path.is_dir() else path.read_bytes()), ""
        request = urllib.request.Request(parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl())
        if parts.username:
            login = f"{unquote(parts.username)}:{unquote(parts.password or '')}"
            request.add_unredirected_header(
                "Authorization", f"Basic {base64.b64encode(login.encode()).decode()}"
            )
        with urllib.request.urlopen(request, timeout=SECONDS, context=ssl.create_default_context()) as answer:
            return (b"" if is_folder else answer.read()), ""
    except urllib.error.HTTPError as error:
        is_hidden = is_folder and error.code in (400, 403, 404, 405)
        return b"", "" if is_hidden else f"{_without_login(url)} answers {error.code}"
    except (OSError, ValueError, http.client.HTTPException) as error:
        reason = getattr(error, "reason", error)
        if is_folder and isinstance(reason, ssl.SSLCertVerificationError):
            return b"", ""  # uv may be given certificates that the system lacks
        return b"", f"{_without_login(url)} cannot be reached ({getattr(reason, 'strerror', None) or reason})"


def _without_login(url: str) -> str:
    """What messages call a download URL: "the mirror" unless it is one of uv's own, since a mirror's address
    may have a login or a token.
    """
    return url if url in USUAL else "the mirror"
