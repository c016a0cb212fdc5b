"""Asks a web program for its page of health as its proxy would, and says what it has answered."""

from __future__ import annotations

import contextlib
import html
import http.client
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urljoin, urlsplit

from ..records.release_note import Note
from .supervisord import UnixConnection

SECONDS = 2
UNIX = "http://unix:"
# As `ready.domain`: the one that the import of the release has found.
OF_RELEASE = "*"
# The options that set where servers listen; they get those that fit. Without them gunicorn would
# listen on all addresses of the host.
SERVERS = {
    "gunicorn": ("--bind=$ADDRESS", "-b"),
    "hypercorn": ("--bind=$ADDRESS", "-b"),
    "uvicorn": ("--host=$BIND", "--port=$PORT", "--uds=$SOCKET", "--fd"),
    "daphne": ("--bind=$BIND", "--port=$PORT", "--unix-socket=$SOCKET", "-b", "-p", "-u", "-e"),
    "granian": ("--host=$BIND", "--port=$PORT", "--uds=$SOCKET"),
    "waitress-serve": ("--listen=$ADDRESS", "--unix-socket=$SOCKET", "--host", "--port"),
}
REDIRECTS = (301, 302, 303, 307, 308)
MOST_REDIRECTS = 5
# Bytes of a page that are read.
LONGEST = 2**19
TITLE = re.compile(r"<title[^>]*>(.*?)</title>", re.IGNORECASE | re.DOTALL)


@dataclass(frozen=True)
class Answer:
    """A web program's HTTP response to a request for `url`, the page's address as visitors see it.

    `location` is where a redirect leads, `title` that of an error page, `html` the text of another page.
    """

    url: str
    status: int
    reason: str = ""
    location: str = ""
    title: str = ""
    html: str = field(default="", repr=False, compare=False)

    def is_healthy(self, wanted: int) -> bool:
        """Whether the response has the `wanted` status, or is a redirect that only the proxy or another site
        can answer.
        """
        return self.status == wanted or bool(self.location)

    def __str__(self) -> str:
        more = f" to {self.location}" if self.location else f" (`{self.title}`)" if self.title else ""
        return f"{self.status} {self.reason}".strip() + f"{more} when asked for {self.url}"


def is_web(name: str, command: Sequence[str]) -> bool:
    """Whether a program is known to speak HTTP: by its command, or by a Procfile's name for that."""
    words = {Path(word).name for word in command}
    if "uwsgi" in words:  # it has a protocol of its own too
        return any(word.startswith("--http") for word in command)
    return name == "web" or {"flask", "run"} <= words or bool(words & {*SERVERS, "runserver", "fastapi"})


def domains(domain: str, working_dir: str) -> list[str]:
    """The names to try in turn as the Host header of a web program's health check; "" stands for its address.
    That is just `domain`, or for `*` the domains found in the release `working_dir` and those beside it.
    """
    if domain != OF_RELEASE:
        return [domain]
    release = Path(working_dir)
    # A release that a rollback returns to was imported with the variables of its time.
    notes = map(Note.of, (release, *release.parent.glob("releases/*")))
    return list(dict.fromkeys([*(note.domain for note in notes if note), ""]))


def ask(url: str, names: Sequence[str], seconds: float = SECONDS, *, with_html: bool = False) -> Answer:
    """Request `url` with each of `names` as the Host header, and return the first response that is not 400,
    or else the very first. Raises OSError and HTTPException.

    At a Unix socket the `url` is `http://unix:/run/shop/socket:/page`.
    """
    answers = []
    for name in names:
        answers.append(_follow_redirects(url, name, seconds, with_html))
        if answers[-1].status != http.client.BAD_REQUEST:
            return answers[-1]
    return answers[0]


def ask_beside(url: str, page: Answer, path: str) -> Answer:
    """Request another `path` from the program that has answered with `page` at `url`."""
    return _get(_parts(url)[0], urlsplit(page.url).netloc, path, SECONDS, with_html=True)


def _parts(url: str) -> tuple[str, str]:
    """The address or socket in a program's `url`, and the page."""
    if url.startswith(UNIX):
        place, _, page = url.removeprefix(UNIX).partition(":")
        return place, page
    place, slash, page = url.removeprefix("http://").partition("/")
    return place, slash + page


def _follow_redirects(url: str, name: str, seconds: float, with_html: bool) -> Answer:
    """Request `url` with the Host header `name`, follow redirects within the site, and return the last
    response. No other address is ever called.
    """
    place, page = _parts(url)
    name = name or ("localhost" if url.startswith(UNIX) else place)
    for _ in range(MOST_REDIRECTS):
        answer = _get(place, name, page, seconds, with_html)
        target = urlsplit(answer.location)
        following = target._replace(scheme="", netloc="", fragment="").geturl() or "/"
        # The same page again is the redirect to https of a site that does not heed X-Forwarded-Proto.
        if not answer.location or target.netloc != name or (following == page and target.scheme == "https"):
            return answer
        page = following
    return Answer(answer.url, answer.status, f"{answer.reason}, {MOST_REDIRECTS} times in a row,")


def _get(place: str, name: str, page: str, seconds: float, with_html: bool) -> Answer:
    is_socket = place.startswith("/")
    connection = (
        UnixConnection(place, seconds) if is_socket else http.client.HTTPConnection(place, timeout=seconds)
    )
    headers = {"Host": name, "X-Forwarded-Proto": "https", "X-Forwarded-For": "127.0.0.1", "Accept": "*/*"}
    headers["User-Agent"] = "Rabbitry health check"
    with contextlib.closing(connection):
        connection.request("GET", page, headers=headers)
        response = connection.getresponse()
        is_redirect = response.status in REDIRECTS and response.getheader("Location")
        body = response.read(65536).decode(errors="replace") if response.status >= 400 else ""
        text = b""
        if with_html and response.headers.get_content_type() == "text/html":
            # A page that is streamed may never end.
            with contextlib.suppress(OSError, http.client.HTTPException):
                text = response.read(LONGEST)
    url = f"https://{name}{page}"
    title = " ".join(html.unescape(found[1]).split())[:120] if (found := TITLE.search(body)) else ""
    # A target without a scheme is no redirect to https.
    location = urljoin(f"http://{name}{page}", response.getheader("Location")) if is_redirect else ""
    title = "".join(filter(str.isprintable, title))
    return Answer(url, response.status, response.reason, location, title, text.decode(errors="replace"))
