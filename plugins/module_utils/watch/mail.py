"""Sends an alert by e-mail."""

from __future__ import annotations

import base64
import re
import smtplib
import socket
import ssl
from email import policy, utils
from email.message import EmailMessage
from urllib.parse import unquote, urlsplit

from ..host.layout import is_darwin
from .message import Message, NotSent

# A mail server's answers during a login.
GO_ON, LOGGED_IN = 334, 235
THIS_HOST = ("127.0.0.1", "::1", "localhost")


def send(target: str, message: Message, timeout: float) -> None:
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
    # Without a name smtplib looks this machine's up, which can take half a minute on a Mac.
    name = socket.gethostname() if is_darwin() else None
    with (
        smtplib.SMTP_SSL(
            host, server.port or 465, name, timeout=timeout, context=ssl.create_default_context()
        )
        if is_safe
        else smtplib.SMTP(host, server.port or 25, name, timeout=timeout)
    ) as session:
        session.ehlo()
        # The certificate of this host's own mail server is mostly one that nobody has signed.
        if not is_safe and host not in THIS_HOST:
            if session.has_extn("starttls"):
                session.starttls(context=ssl.create_default_context())
                session.ehlo()
            elif login and options.get("tls") != "optional":
                raise NotSent(
                    "the mail server offers no TLS, so the password was not sent: use `smtps://`, or add "
                    "`&tls=optional` to send the password in clear"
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
    """Log in as `user:password`, both quoted as in a URL; also with letters outside ASCII, which smtplib's
    `login` refuses.
    """
    user, password = map(unquote, login.partition(":")[::2])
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
