"""Flower's configuration file, which holds its passwords and is read by Python."""

from __future__ import annotations

from urllib.parse import quote, urlsplit

from ...module_utils.in_application.worker import CONNECTIONS
from ..schema.workers import BEAT

# Flower passes Tornado's HTTP client the URL of `broker_api`, with a percent-encoded login in it, and the
# decoded login beside it. Tornado would send the encoded one, which RabbitMQ refuses.
CLIENT = '''
import re

from tornado.httpclient import AsyncHTTPClient
from tornado.simple_httpclient import SimpleAsyncHTTPClient


class Client(SimpleAsyncHTTPClient):
    """Logs in with the name and password of the request, not with those in its URL, which are quoted."""

    def fetch_impl(self, request, callback):
        request.url = re.sub("//[^/]*@", "//", request.url)
        super().fetch_impl(request, callback)


AsyncHTTPClient.configure(Client)
'''
# Flower has no option for this. Of two handlers for a path, Tornado takes the first.
METRICS_LOGIN = '''
from flower.urls import handlers
from flower.views import monitor
from tornado.web import authenticated


class Metrics(monitor.Metrics):
    """Asks for the login, as all other pages do."""

    @authenticated
    def get(self):
        return super().get()


handlers.insert(0, (r"/metrics", Metrics))
'''
# What `widen_pool` does. Flower reads this file within the command `celery`, which has the application.
POOL = f"""
import click
from kombu import pools

context = click.get_current_context(silent=True)
if context and 0 < (context.obj.app.pool.limit or 0) < {CONNECTIONS}:
    pools.set_limit({CONNECTIONS})
"""
# Flower 2.2 indexes a task for searches at each of its events. Any other kind of index is left as it is.
# Each global name of this code can collide with an option: Flower 1 has one called `inspect`.
LATE_INDEX = '''
from contextlib import suppress
from inspect import signature

with suppress(ImportError, AttributeError):
    import flower.events

    Index = flower.events.TaskSearchEngine

    class LateIndex:
        """Keeps changed tasks back until Flower uses its search index."""

        def __init__(self, *args, **options):
            self.index, self.changed = Index(*args, **options), {}

        def upsert(self, task):
            self.changed[task.uuid] = task

        def remove(self, task_id):
            self.changed.pop(task_id, None)
            self.index.remove(task_id)

        def __getattr__(self, name):
            while self.changed:
                self.index.upsert(self.changed.popitem()[1])
            return getattr(self.index, name)

    if all(
        signature(getattr(Index, name)).parameters.keys()
        == signature(getattr(LateIndex, name)).parameters.keys()
        for name in ("upsert", "remove")
    ):
        flower.events.TaskSearchEngine = LateIndex
'''
FETCH = '        request.url = re.sub("//[^/]*@", "//", request.url)\n'


def flower_config(
    port: int,
    bind: str,
    user_name: str,
    password: str,
    database: str = "",
    broker_api: str = "",
    broker_api_user: str = "",
    broker_api_password: str = "",
    url_prefix: str = BEAT["stack_flower_url_prefix"].default,
    certificate: str = "",
    ca_file: str = "",
    task_events: bool = True,
    metrics_login: bool = False,
) -> str:
    """Return the text of flowerconfig.py.

    `database` is the file in which Flower saves its tasks, "" for none; `url_prefix` is the path of its pages
    behind a reverse proxy, "" for /. `certificate` is the path of the pages' certificate and key without
    their endings, "" for plain HTTP; `ca_file` has the CAs that the broker's API is trusted by.
    With `task_events` Flower tells all workers every five seconds to send events of tasks.
    With `metrics_login` the page /metrics asks for the password.

    Raises ValueError for a name or password that is empty or not ASCII, and for a colon in the name.
    """
    if not user_name or not password:
        raise ValueError("flower_user_name and flower_password must not be empty: Flower can run tasks")
    if ":" in user_name:
        raise ValueError(
            f"flower_user_name `{user_name}` has a colon, which ends the name in basic authentication"
        )
    if not f"{user_name}{password}".isascii():
        raise ValueError("flower_user_name and flower_password must be ASCII: Flower fails on others")
    options: dict[str, object] = {
        "port": port,
        "address": bind,
        "basic_auth": [f"{user_name}:{password}"],
        "broker_api": with_login(broker_api, broker_api_user, broker_api_password) or None,
        "max_tasks": 10000,
        "enable_events": None if task_events else False,
        # Always set: FLOWER_URL_PREFIX in the application's environment would override a missing option.
        "url_prefix": url_prefix.strip("/"),
    }
    if certificate:
        options |= {"certfile": f"{certificate}.crt", "keyfile": f"{certificate}.key"}
    if database:
        # Saved every minute, so that a killed Flower loses the last minute at most.
        options |= {"persistent": True, "db": database, "state_save_interval": 60000}
    # Flower itself would look for the CA among the settings of Redis.
    client = CLIENT.replace(FETCH, f"{FETCH}        request.ca_certs = {ca_file!r}\n") if ca_file else CLIENT
    lines = [f"{name} = {value!r}\n" for name, value in options.items() if value is not None]
    code = client + POOL + LATE_INDEX + (METRICS_LOGIN if metrics_login else "")
    return '"""Written by Rabbitry; changes made here are overwritten."""\n\n' + "".join(lines) + code


def with_login(url: str, user: str, password: str) -> str:
    """Return `url` with the percent-encoded user and password in it; without a user it is unchanged."""
    if not url or not user:
        return url
    parts = urlsplit(url)
    login = f"{quote(user, safe='')}:{quote(password, safe='')}"
    return f"{parts.scheme}://{login}@{parts.netloc.rpartition('@')[2]}{parts.path}"
