"""Tries what an application's users do: sends a message to its broker, and requests its pages.

The message reaches no queue, and Redis stores nothing.
"""

from __future__ import annotations

import http.client
import json
import shlex
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from functools import partial
from urllib.parse import quote, urlsplit

from ...checks.limits import START_TIME
from ...network import tls
from ...rabbitmq.amqp import REFUSED, AmqpError, Connection
from ...rabbitmq.management_api import ApiError
from ...redis.client import NotReady, Refused
from ...redis.keys import CHECK
from ...services import site, supervisor
from ...services.description import Service
from ...services.environment_file import variables_in
from ...stack.model import BROKER
from ...waiting import in_time
from ..sections.services import Attempt, ServiceState
from . import assets, redis
from .question import Question
from .rabbitmq_figures import TIMEOUT

# Seconds for an answer; a web program may import the application at its first request.
SECONDS = 8.0
DONE = Attempt()
ALARM = (
    "sudo rabbitmq-diagnostics status   # run this on RabbitMQ's host; then free disk space or memory, "
    "whichever the alarm names"
)
# {an error of Redis: the command after which it takes writes again, or that shows who does}
REDIS_FIXES = {
    "OOM": "CONFIG SET maxmemory 0   # lifts the limit until Redis restarts",
    "MISCONF": "BGSAVE   # run this once Redis' data directory has free space and is writable",
    "NOREPLICAS": "CONFIG SET min-replicas-to-write 0   # or start its replicas",
    "READONLY": "ROLE   # names the master, whose address the application needs",
}


def collect(
    question: Question, states: Mapping[str, ServiceState], *, sends: bool, with_assets: bool = False
) -> dict[str, Attempt]:
    """Return the attempts by `send APPLICATION`, `page PROGRAM` and `assets PROGRAM`.

    `states` are those of the services.
    """
    of_assets: dict[str, Callable[[], Attempt]] = {}
    acts: dict[str, Callable[[], Attempt]] = {
        f"send {own.app.name}": partial(send, own) for own in question.per_app() if sends
    }
    acts |= {f"page {name}": partial(request, url, [""]) for name, url in question.pages.items()}
    programs = (one for app in question.stack.apps for one in app.programs if one.service in states)
    names = {one.service: one.name for one in programs if states[one.service].running}
    for name, entry in supervisor.recorded(list(names), question.ledgers).items() if names else ():
        service = supervisor.service_of_entry(entry)
        ready = service.ready
        if ready.http or ((ready.tcp or ready.file) and site.is_web(names[name], service.command)):
            url = ready.http or (f"http://{ready.tcp}/" if ready.tcp else f"{site.UNIX}{ready.file}:/")
            domains = site.domains(ready.domain or site.OF_RELEASE, service.working_dir)
            is_settled = (states[name].since or 0) < time.time() - START_TIME
            acts[f"page {name}"] = partial(request, url, domains, is_settled=is_settled, service=service)
            of_assets[name] = partial(request_assets, url, domains, service)
    acts = {key: act for key, act in acts.items() if not question.stack.alerts.ignores(key.partition(" ")[2])}
    answers = in_time(acts, SECONDS + 1)
    working = (name for name in of_assets if with_assets and answers.get(f"page {name}") == DONE)
    return in_time({f"assets {name}": of_assets[name] for name in working}, SECONDS) | {
        key: answers.get(key, Attempt(fault=f"no answer in {SECONDS:g} s", is_sure=False)) for key in acts
    }


def send(question: Question) -> Attempt:
    """Give a message to the broker of the question's only application, with that application's login."""
    end = (question.own_broker or question.stack.endpoints).amqp
    try:
        if end and question.chosen_by(question.app).database is None:
            login = (*question.login("app"), question.app.vhost)
            with Connection(end.host, end.port, *login, SECONDS, question.context(end)) as broker:
                # Celery declares a queue before it sends the first task to it.
                for queue in _declarations(question):
                    _declare(broker, queue)
                broker.try_publishing()
        else:
            with redis.master(question) as session:
                # Redis refuses this as it refuses any write; with XX it makes no key.
                session.call("SET", CHECK, "", "XX")
    except AmqpError as error:
        # The account of a managed broker may write to the application's own exchanges only.
        is_sure = error.code != REFUSED or BROKER not in question.stack.managed
        return Attempt(fault=str(error), is_sure=is_sure, command="" if error.code else ALARM)
    except Refused as error:
        end, fix = question.redis, REDIS_FIXES.get(error.code, "")
        options = (" --tls" if end.tls else "") + (" --askpass" if question.login("redis")[1] else "")
        command = fix and f"redis-cli -h {end.host} -p {end.port}{options} {fix}"
        return Attempt(fault=str(error), is_sure=error.code != "NOPERM", command=command)
    except (OSError, NotReady) as error:
        return Attempt(fault=str(error))
    return DONE


def _declare(broker: Connection, queue: Mapping[str, object]) -> None:
    """Raise AmqpError if the account may not declare the queue; a queue's own faults have other checks."""
    try:
        broker.declare_queue(queue)
    except AmqpError as error:
        if error.code == REFUSED:
            raise


def _declarations(question: Question) -> list[Mapping[str, object]]:
    """The application's queues as they are, so that declaring them changes nothing; [] without the API."""
    end, app = (question.own_broker or question.stack.endpoints).management, question.app
    if not end or BROKER in question.stack.managed:
        return []
    with suppress(ApiError), closing(question.management(end, "monitor", TIMEOUT)) as api:
        queues = api.request("GET", f"/api/queues/{quote(app.vhost, safe='')}?disable_stats=true")
        # A declaration would keep a queue from expiring, or bring back one that has just deleted itself.
        lasting = (one for one in queues if not (one["auto_delete"] or "x-expires" in one["arguments"]))
        return [
            one for one in lasting if one["name"] in app.queues and one["durable"] and not one["exclusive"]
        ]
    return []


def request(
    url: str, domains: list[str], *, is_settled: bool = False, service: Service | None = None
) -> Attempt:
    """Request a page; a status from 500 on is a fault.

    Unless the program `is_settled`, it may be silent because it is starting, or stands at a breakpoint.
    """
    try:
        answer = site.ask(url, domains, SECONDS)
    except (http.client.HTTPException, ConnectionResetError):
        place = urlsplit(url)
        has_tls = place.port and tls.served_certificate(str(place.hostname), place.port, 1)
        return Attempt(fault=f"closes the connection without a response for {url}", is_sure=not has_tls)
    except (OSError, ValueError) as error:
        return Attempt(fault=f"does not answer at {url}: {error}", is_sure=is_settled)
    if answer.status < 500:
        return DONE
    command = ""
    if service and variables_in(service.environment_file).get("DJANGO_SETTINGS_MODULE"):
        page = urlsplit(answer.url)
        asked = f"{json.dumps(page.path)}, HTTP_HOST={json.dumps(page.netloc)}, secure=True, follow=True"
        code = shlex.quote(f"from django.test import Client; Client().get({asked})")
        command = (
            f"./inv run -- python -m django shell -c {code}   # shows the error, which Django has not logged"
        )
    return Attempt(fault=f"answers {answer}", command=command)


def request_assets(url: str, domains: list[str], service: Service) -> Attempt:
    """Request the style sheets and scripts of a program's page."""
    try:
        page = site.ask(url, domains, with_html=True)
    except (OSError, ValueError, http.client.HTTPException):
        return DONE
    # Static files may be collected into a folder outside of the release, which a variable names.
    named = variables_in(service.environment_file).items()
    folders = [
        path for name, path in named if "STATIC" in name and "URL" not in name and path[:1] == "/" != path
    ]
    return assets.check(url, page, [*folders, service.working_dir]) if page.status == 200 else DONE
