"""Requests the style sheets and scripts that a page loads from its own site, and explains missing ones."""

from __future__ import annotations

import http.client
import os
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import quote, unquote, urljoin, urlsplit

from ...host import ports
from ...messages.phrases import some
from ...services import site
from ..sections.services import Attempt

# At most so many files of a page are requested, within so many seconds.
MOST, SECONDS = 20, 4.0
PROXY_PORTS = (80, 443)
MANUAL = "docs/reference/programs.md"
BUILD = "put the commands that build them into `stack_app_build_commands` (docs/reference/releases.md)"


class _Links(HTMLParser):
    """Collects the addresses of the style sheets and scripts in the page at `base`."""

    def __init__(self, base: str) -> None:
        super().__init__()
        self.base = base
        self.found: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: (value or "").strip() for name, value in attrs}
        is_style = tag == "link" and "stylesheet" in given.get("rel", "").lower().split()
        with suppress(ValueError):
            if tag == "base":
                self.base = urljoin(self.base, given.get("href", ""))
            elif address := given.get("href" if is_style else "src" if tag == "script" else ""):
                self.found.append(urljoin(self.base, address))


def of_page(page: site.Answer) -> list[str]:
    """The paths, with their queries, of the style sheets and scripts that a page loads from its own site."""
    links = _Links(page.url)
    # Python's parser fails so at a malformed `<![`.
    with suppress(AssertionError):
        links.feed(page.html)
    own = (one for one in map(urlsplit, links.found) if one.netloc == urlsplit(page.url).netloc)
    paths = (one._replace(scheme="", netloc="", fragment="").geturl() for one in own)
    return [*dict.fromkeys(quote(path, safe="/?&=%:@+,;") for path in paths)][:MOST]


def check(url: str, page: site.Answer, folders: Sequence[str]) -> Attempt:
    """Request the assets of a `page` from the program at `url`, which finds its files below `folders`."""
    missing = [unquote(path.partition("?")[0]) for path in _not_served(url, page)]
    having = {path: _folder_with(path, folders) for path in missing}
    if unbuilt := [path for path in missing if not having[path]]:
        fault = f"has a page that loads {some(unbuilt, 2)}, which the release does not have"
        return Attempt(fault=fault, command=BUILD)
    own_port = urlsplit(url).port if not url.startswith(site.UNIX) else None
    # A proxy usually serves static files by itself.
    if not missing or any(
        one["port"] in PROXY_PORTS and one["port"] != own_port for one in ports.listeners()
    ):
        return Attempt()
    fault = f"has a page that loads {some(missing, 2)}, which it does not serve"
    remedy = f"let a proxy such as nginx, or the application with WhiteNoise, serve {having[missing[0]]}"
    return Attempt(fault=fault, command=f"{remedy} ({MANUAL})")


def _not_served(url: str, page: site.Answer) -> Iterator[str]:
    """The assets that the program does not find, fails at, or answers with a page."""
    deadline = time.monotonic() + SECONDS
    for path in of_page(page):
        # A slow answer does not show that a file is missing.
        with suppress(OSError, ValueError, http.client.HTTPException):
            if time.monotonic() < deadline:
                answer = site.ask_beside(url, page, path)
                is_page = answer.status == http.client.OK and answer.html.lstrip().startswith("<")
                if is_page or answer.status == http.client.NOT_FOUND or answer.status >= 500:
                    yield path


def _folder_with(path: str, folders: Sequence[str]) -> str:
    """The folder at or below one of `folders` from which a proxy could serve an address's `path`; else "".

    The address's first part, such as `/static`, need not be the folder's name.
    """
    parts = path.strip("/").split("/")
    inner = "/".join(parts[1:] or parts)
    for top in filter(None, folders):
        found = (place for place in _below(top) if os.path.isfile(f"{place}/{inner}"))  # noqa: PTH113
        if best := min(found, key=lambda place: len(Path(place).parts), default=""):
            return best
    return ""


def _below(top: str) -> Iterator[str]:
    for place, inner, _ in os.walk(top):
        inner[:] = sorted(name for name in inner if name != "node_modules")
        yield place
