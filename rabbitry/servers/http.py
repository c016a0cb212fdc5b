"""Sends HTTP requests to the stack's services."""

from __future__ import annotations

import base64
import json
import ssl
from typing import Any, NamedTuple

from ansible_collections.rabbitry.stack.plugins.module_utils.network import tls

from rabbitry.stack.model import Endpoint

ANSWER_TIMEOUT = 3.0


class Response(NamedTuple):
    """The status and body of an HTTP server's answer."""

    status: int
    body: bytes

    def json(self) -> Any:
        """The body parsed as JSON; None when it is empty."""
        return json.loads(self.body) if self.body else None


class Refused(Exception):
    """An HTTP server answered with an unexpected status."""

    def __init__(self, service: str, path: str, status: int, username: str) -> None:
        super().__init__(f"{service} answers {status} to GET {path} of user `{username}`")
        self.service, self.status, self.username = service, status, username


def get(
    endpoint: Endpoint,
    path: str,
    username: str = "",
    password: str = "",
    context: ssl.SSLContext | None = None,
) -> Response:
    """Send a GET request, with basic authentication if there is a user name; no proxy, no redirects."""
    headers = {}
    if username:
        headers["Authorization"] = "Basic " + base64.b64encode(f"{username}:{password}".encode()).decode()
    connection = tls.http(endpoint.host, endpoint.port, ANSWER_TIMEOUT, context)
    try:
        connection.request("GET", path, headers=headers)
        answer = connection.getresponse()
        return Response(answer.status, answer.read())
    finally:
        connection.close()
