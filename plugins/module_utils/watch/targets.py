"""The places that a message can go to: mail, a web address that takes JSON, Slack and its like, Apprise."""

from __future__ import annotations

import base64
import http.client
import json
import os
import re
import smtplib
import ssl
import subprocess
import tempfile
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping
from email import policy, utils
from email.message import EmailMessage
from pathlib import Path
from urllib.parse import unquote, urlsplit

from .. import programs, tls
from .message import Message

# Seconds for one try.
DEADLINE = 10.0
# Apprise sends to its service itself, in a program that has to start first.
APPRISE = ("/usr/bin/apprise", "/opt/homebrew/bin/apprise", "/usr/local/bin/apprise")
# A mail server's answers during a login.
GO_ON, LOGGED_IN = 334, 235
THIS_HOST = ("127.0.0.1", "::1", "localhost")
# The text of such an error would have a part of the address, which may be a password.
UNUSABLE = "its address cannot be used: write special characters of a login as in a URL, `/` as `%2F`"


class NotSent(Exception):
    """Raised when an alert could not be sent to a target. Its text omits the address, which may be secret."""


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
    return f"{kind}:{'//' * kind.startswith('http')}{where}"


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
        request.add_unredirected_header("Authorization", f"Basic {_base64(pair)}")
    redirects = _NoRedirect if body else urllib.request.HTTPRedirectHandler
    opener = urllib.request.build_opener(redirects, tls.LazyHTTPSHandler(ssl.create_default_context))
    opener.open(request, timeout=DEADLINE).close()


def _json(url: str, document: Mapping[str, object]) -> None:
    call(url, json.dumps(document).encode(), "application/json")


def _mail(target: str, message: Message) -> None:
    """Send an alert to a target such as `mailto:ops@example.org`, through this host's mail server or the one
    that `?via=` names.

    That is `smtp://user:password@mail.example.org:587`, where TLS begins when it is offered, or `smtps://`.
    A password goes to another host without TLS only with `&tls=optional`.
    """
    address, _, query = target.removeprefix("mailto:").partition("?")
    # Nothing is decoded or split further yet: a password may have any character.
    options = dict(part.partition("=")[::2] for part in re.split(r"&(?=\w+=)", query))
    via = options.get("via") or "smtp://127.0.0.1:25"
    scheme, _, rest = (via if "://" in via else unquote(via)).partition("://")
    login, _, place = rest.rpartition("@")
    server = urlsplit(f"//{place}")
    user = unquote(login.partition(":")[0])
    # Providers take mail only from the address that has logged in.
    sender = user if "@" in user else f"rabbitry@{message.document['host']}"
    mail = _build_mail(message, unquote(options.get("from", "")) or sender, unquote(address))
    host, is_safe = server.hostname or "", scheme.lower() == "smtps"
    with (
        smtplib.SMTP_SSL(host, server.port or 465, timeout=DEADLINE, context=ssl.create_default_context())
        if is_safe
        else smtplib.SMTP(host, server.port or 25, timeout=DEADLINE)
    ) as session:
        session.ehlo()
        # The certificate of this host's own mail server is mostly one that nobody has signed.
        if not is_safe and host not in THIS_HOST:
            if session.has_extn("starttls"):
                session.starttls(context=ssl.create_default_context())
                session.ehlo()
            elif login and options.get("tls") != "optional":
                raise NotSent(
                    "the mail server offers no TLS, and so gets no password: use `smtps://`, or add"
                    " `&tls=optional` to send the password in clear"
                )
        if login:
            _log_in(session, login)
        session.send_message(mail)


def _build_mail(message: Message, sender: str, to: str) -> EmailMessage:
    """Build the alert's e-mail, in ASCII and with the headers without which large providers refuse it."""
    mail = EmailMessage(policy.default.clone(cte_type="7bit"))
    mail["To"], mail["From"], mail["Subject"] = to, sender, message.subject
    mail["Date"] = utils.formatdate(localtime=True)
    mail["Message-ID"] = utils.make_msgid(domain=utils.parseaddr(sender)[1].rpartition("@")[2])
    mail["Auto-Submitted"] = "auto-generated"
    mail.set_content(message.text)
    return mail


def _log_in(session: smtplib.SMTP, login: str) -> None:
    """Log in as `user:password`, both quoted as in a URL; or quoted twice, as release 1.0.0 needed them."""
    user, password = map(unquote, login.partition(":")[::2])
    try:
        _authenticate(session, user, password)
    except smtplib.SMTPAuthenticationError:
        if (unquote(user), unquote(password)) == (user, password):
            raise
        _authenticate(session, unquote(user), unquote(password))


def _authenticate(session: smtplib.SMTP, user: str, password: str) -> None:
    """Log in at a mail server, also with a user or password outside ASCII, which smtplib's `login`
    refuses.
    """
    if f"{user}{password}".isascii():
        session.login(user, password)
        return
    if "PLAIN" in session.esmtp_features.get("auth", "").upper().split():
        lines = [f"AUTH PLAIN {_base64(chr(0).join(('', user, password)))}"]
    else:
        lines = ["AUTH LOGIN", _base64(user), _base64(password)]
    for line in lines:
        code, answer = session.docmd(line)
        if code not in (GO_ON, LOGGED_IN):
            raise smtplib.SMTPAuthenticationError(code, answer)


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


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
        raise NotSent(f"`{Path(program).name}` ended with status {done.returncode}")


Sender = Callable[[str, Message], None]
SENDERS: Mapping[str, Sender] = {
    "mailto": _mail,
    "http": lambda url, message: _json(url, message.document),
    "https": lambda url, message: _json(url, message.document),
    "slack": lambda url, message: _json(url, {"text": message.text}),
    "apprise": _apprise,
}
