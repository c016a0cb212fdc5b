"""An HTTPS handler for urllib that loads no CAs until a request needs them."""

from __future__ import annotations

import ssl
import urllib.request
from collections.abc import Callable
from http.client import HTTPResponse


class LazyHTTPSHandler(urllib.request.HTTPSHandler):
    """A handler for urllib that calls `make_context` only when it opens an `https:` URL.

    urllib's own handler loads the system's CAs for every opener, which costs each thread 2 MB.
    """

    def __init__(self, make_context: Callable[[], ssl.SSLContext]) -> None:
        # Without `super().__init__`, which makes a context.
        self.make_context = make_context

    def https_open(self, request: urllib.request.Request) -> HTTPResponse:
        return urllib.request.HTTPSHandler(context=self.make_context()).https_open(request)
