"""The places that a message can go to: mail, a web address that takes JSON, Slack and its like, Apprise."""

from __future__ import annotations

import base64
import http.client
import json
import os
import ssl
import subprocess
import tempfile
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping
from pathlib import Path
from urllib.parse import unquote, urlsplit

from ..host import programs
from ..network.lazy_https import LazyHTTPSHandler
from .message import Message, NotSent

# Seconds for one try.
DEADLINE = 10.0
# Apprise sends to its service itself, in a program that has to start first.
APPRISE = ("/usr/bin/apprise", "/opt/homebrew/bin/apprise", "/usr/local/bin/apprise")
# The text of such an error would have a part of the address, which may be a password.
UNUSABLE = (
    "its address cannot be used: percent-encode special characters in the user name and password, such as "
    "`/` as `%2F`"
)


def send(target: str, message: Message) -> None:
    """Send the message to one target. Raises NotSent."""
    kind, _, rest = target.partition(":")
    try:
        SENDERS[kind](rest if kind in ("slack", "apprise") else target, message)
    except KeyError:
        raise NotSent(f"`{kind}:` is not known") from None
    except urllib.error.HTTPError as error:
        moved = ", a redirect: write the address that it leads to" if error.code // 100 == 3 else ""
        raise NotSent(f"it answers {error.code}{moved}") from None
    except (OSError, ValueError, http.client.HTTPException) as error:
        if isinstance(error, (ValueError, http.client.InvalidURL)) and not isinstance(error, OSError):
            raise NotSent(UNUSABLE) from None
        reason = getattr(error, "reason", error)
        raise NotSent(f"{type(error).__name__}: {reason}"[:200]) from None


def without_secrets(target: str) -> str:
    """A target's address for display, without its path, query and login, which may be secrets."""
    kind, _, rest = target.partition(":")
    parts = urlsplit(target if kind.startswith("http") else rest)
    if kind == "mailto":
        return f"mailto:{unquote(parts.path)}"
    where = parts.hostname or "" if kind != "apprise" else parts.scheme
    return f"{kind}:{'//' if kind.startswith('http') else ''}{where}"


class _NoRedirect(urllib.request.HTTPRedirectHandler):
    """A urllib handler that refuses redirects: urllib would repeat a POST as a GET, and lose the alert's
    body.
    """

    def redirect_request(self, *_: object, **__: object) -> None:
        """Refuse to follow the redirect, so that urllib raises HTTPError."""


def call(url: str, body: bytes = b"", kind: str = "text/plain; charset=utf-8") -> None:
    """Request a URL, by POST with the content type `kind` if there is a body. Raises OSError, also for an
    HTTP error status.
    """
    headers = {"User-Agent": "rabbitry-watch", **({"Content-Type": kind} if body else {})}
    parts = urlsplit(url)
    login, _, place = parts.netloc.rpartition("@")
    request = urllib.request.Request(url.replace(parts.netloc, place, 1), data=body or None, headers=headers)
    if login:
        pair = f"{unquote(parts.username or '')}:{unquote(parts.password or '')}"
        request.add_unredirected_header("Authorization", f"Basic {base64.b64encode(pair.encode()).decode()}")
    redirects = _NoRedirect if body else urllib.request.HTTPRedirectHandler
    opener = urllib.request.build_opener(redirects, LazyHTTPSHandler(ssl.create_default_context))
    opener.open(request, timeout=DEADLINE).close()


def _json(url: str, document: Mapping[str, object]) -> None:
    call(url, json.dumps(document).encode(), "application/json")


def _mail(target: str, message: Message) -> None:
    from . import mail  # a watcher that sends no mail does not load Python's modules for it

    mail.send(target, message, DEADLINE)


def _apprise(url: str, message: Message) -> None:
    """Send an alert with the program `apprise`, to any of its addresses, such as `tgram://TOKEN/CHAT`."""
    program = next((path for path in APPRISE if os.access(path, os.X_OK)), "")
    if not program:
        raise NotSent("the program `apprise` is not installed")
    # Everybody can read a command line, so the address goes into a file.
    with tempfile.NamedTemporaryFile("w", suffix=".conf", encoding="utf-8") as settings:
        settings.write(f"{url}\n")
        settings.flush()
        command = [program, f"--config={settings.name}", f"--title={message.subject}"]
        try:
            done = programs.run(command, DEADLINE, input=message.text)
        except subprocess.TimeoutExpired:
            raise NotSent(f"`{Path(program).name}` took longer than {DEADLINE:g} s") from None
    if done.returncode:
        raise NotSent(f"`{Path(program).name}` exited with status {done.returncode}")


Sender = Callable[[str, Message], None]
SENDERS: Mapping[str, Sender] = {
    "mailto": _mail,
    "http": lambda url, message: _json(url, message.document),
    "https": lambda url, message: _json(url, message.document),
    "slack": lambda url, message: _json(url, {"text": message.text}),
    "apprise": _apprise,
}
