"""Asks the Flowers of this host for their health, and for their first page without a login."""

from __future__ import annotations

import http.client
from contextlib import closing

from ...network import tls
from ...stack.model import FlowerEndpoint
from ..sections.services import FlowerAnswer
from .question import Question

TIMEOUT = 2.0


def collect(question: Question) -> dict[str, FlowerAnswer]:
    """Whether each Flower's health check succeeds, or why it gives no answer, by its service's name."""
    answers = {end.service: ask(end, "/healthcheck", question) for end in _own(question).values()}
    return {
        name: FlowerAnswer(None if fault else code == 200, fault) for name, (code, fault) in answers.items()
    }


def first_pages(question: Question) -> dict[str, int]:
    """The HTTP status of each application's Flower for its first page; 0 without an answer."""
    return {name: ask(end, "/", question)[0] for name, end in _own(question).items()}


def _own(question: Question) -> dict[str, FlowerEndpoint]:
    return {
        app.name: app.flower
        for app in question.stack.apps
        if app.flower and question.runs(app.flower.service)
    }


def ask(end: FlowerEndpoint, path: str, question: Question) -> tuple[int, str]:
    """Request a page of a Flower; returns its HTTP status and "", or 0 and why it gave no answer."""
    try:
        with closing(tls.http(end.host, end.port, TIMEOUT, question.context(end))) as connection:
            connection.request("GET", f"{end.path}{path}")
            return connection.getresponse().status, ""
    except ConnectionRefusedError:
        return 0, f"{end.service} refuses connections at {end.host}:{end.port}"
    except (OSError, http.client.HTTPException) as error:
        return 0, f"{end.service} does not answer at {end.host}:{end.port}: {error}"
    except ValueError as error:
        return 0, str(error)
