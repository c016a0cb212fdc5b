"""A client of RabbitMQ's management API, which keeps one connection open."""

from __future__ import annotations

import base64
import html
import http.client
import json
import re
import ssl
import time
from typing import Any
from urllib.parse import quote, urlsplit

from ..network import tls
from .exported import EXCHANGES, lacks_exchanges, whole

PAUSE = 0.1


def api_path(*parts: str) -> str:
    """The API's path of these parts, in which a name may have any character: `/api/queues/%2F/mails`."""
    return "/".join(["/api", *(quote(part, safe="") for part in parts)])


class ApiError(Exception):
    """The management API gives no answer that can be used."""


class ManagementError(ApiError):
    """The API answered with an error; ``status`` is the HTTP status, ``reason`` the broker's message.

    ``answer`` is the whole decoded answer, or its text if it is not JSON.
    """

    def __init__(self, status: int, reason: str, answer: Any = None) -> None:
        super().__init__(f"HTTP {status}: {reason}")
        self.status = status
        self.reason = reason
        self.answer = answer


class Unreachable(ApiError):
    """The API does not answer yet, or something else listens at its address."""


class Untrusted(Unreachable):
    """The API's certificate is refused."""


class Management:
    """A client of the API at ``url`` (``http://host:port``), logged in as one user.

    With ``https`` the PEM text ``trusted`` has the CAs, or this host's own servers say which; ``context``
    replaces that check.
    """

    def __init__(
        self,
        url: str,
        username: str,
        password: str,
        timeout: float = 30,
        trusted: str = "",
        context: ssl.SSLContext | None = None,
    ) -> None:
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError(f"management URL `{url}` is not of the form http://host:port")
        self.url = url
        self.username = username
        context = (context or tls.context(trusted)) if parts.scheme == "https" else None
        self._connection = tls.http(parts.hostname, parts.port or 15672, timeout, context)
        login = base64.b64encode(f"{username}:{password}".encode()).decode()
        self._headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}

    def definitions(self) -> dict[str, Any]:
        """Return the broker's definitions; raises ManagementError or Unreachable."""
        answer = self.request("GET", "/api/definitions")
        if not isinstance(answer, dict):
            raise Unreachable(f"{self.url} does not answer like a RabbitMQ management API")
        if any("metadata" not in vhost for vhost in answer.get("vhosts", [])):
            answer["vhosts"] = self.request("GET", "/api/vhosts")  # RabbitMQ 3.10 exports bare names
        return whole(answer, self.request("GET", EXCHANGES) if lacks_exchanges(answer) else ())

    def wait(self, seconds: float) -> dict[str, Any]:
        """Return the definitions as soon as the API is ready. Raises Unreachable after ``seconds``.

        A refused login or certificate is raised at once.
        """
        deadline = time.monotonic() + seconds
        while True:
            try:
                return self.definitions()
            except Untrusted:
                raise
            except Unreachable as error:
                if time.monotonic() >= deadline:
                    raise Unreachable(f"{error} after {seconds:g} s") from error
            time.sleep(PAUSE)

    def request(self, method: str, path: str, body: Any = None) -> Any:
        """Send one request and return the decoded answer (None when it is empty)."""
        data = None if body is None else json.dumps(body)
        try:
            self._connection.request(method, path, body=data, headers=self._headers)
            response = self._connection.getresponse()
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            self._connection.close()
            kind = Untrusted if isinstance(error, ssl.SSLCertVerificationError) else Unreachable
            raise kind(f"no answer from {self.url} ({error or type(error).__name__})") from error
        # While the broker starts, the API answers 404 and 503 until its plugins and the node are ready.
        if response.status in (404, 503) and path == "/api/definitions":
            raise Unreachable(f"{self.url} answers {response.status}")
        if response.status >= 400:
            answer = _decoded(text)
            raise ManagementError(response.status, _reason(answer) or response.reason, answer)
        return json.loads(text) if text else None

    def statistics(self, vhost: str, queue: str, columns: str) -> Any:
        """Those of a queue's `columns` that the broker has; it has none for some seconds after a start."""
        path = f"{api_path('queues', vhost, queue)}?columns={columns}"
        # RabbitMQ sends an empty object as `[]`.
        return self.request("GET", path) or {}

    def close(self) -> None:
        """Close the connection; the next request opens another.

        Call this before a pause: the server closes an idle connection, on which the next request would fail.
        """
        self._connection.close()


def _decoded(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text.strip()[:500]


def _reason(answer: Any) -> str:
    """The broker's message as plain text, without its escapes for HTML and Erlang's `<<"text">>`."""
    text = answer.get("reason") or answer.get("error") or "" if isinstance(answer, dict) else answer
    text = html.unescape(str(text)).strip()
    if whole_text := re.fullmatch(r'<<"(.*)">>', text, re.S):
        text = whole_text[1].replace("\\n", " ").replace('\\"', '"')
    return re.sub(r'<<(".*?")(?:/utf8)?>>', r"\1", text)
