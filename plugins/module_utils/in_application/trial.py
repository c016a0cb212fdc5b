"""Imports what the services import: the application, its tasks, Rabbitry's own tasks, the pools' packages.

Arguments: the module as for `celery -A`, the pools of the workers, and BEAT and BEFORE_SERVERS where they
apply. With a pool, the settings are used as the services will. The last output is a JSON document:
{"tasks": [name], "ignored": [setting], "databases": [path], "seconds", "report": that of report.py}; or
{"refused": [setting]}; or {"needs_servers": true}; or {"mixed": [setting]}, followed by Celery's error about
old and new names of settings.
"""

from __future__ import annotations

import json
import os
import sys
import time
from pathlib import Path
from typing import Any

from .address_trial import own_brokers
from .addresses import DATABASE, setting_tables
from .development import loaded_values
from .fact_types import Project
from .late_handlers import imported_app
from .old_broker import left_behind
from .report import report_of
from .settings import ignored_settings, old_settings
from .stack_servers import ServerWatch
from .startup import refused_settings
from .variables import OPENED
from .writes import watch_writes, writes

# A beat will run the application.
BEAT = "--beat"
# This run has yet to set up the stack's servers, and can repeat the import after that.
BEFORE_SERVERS = "--before-servers"


def database_files(app: Any) -> list[str]:
    """The paths of SQLite files in the application's release, as Django's or the results' database."""
    django, here = sys.modules.get("django.conf"), os.path.realpath(Path.cwd()) + os.sep
    databases = django.settings.DATABASES.values() if django and django.settings.configured else ()
    names = [
        str(database.get("NAME") or "") for database in databases if "sqlite3" in str(database.get("ENGINE"))
    ]
    scheme, _, name = str(app.conf.result_backend or "").partition(":///")
    names += [name] if scheme.startswith("db+sqlite") and name else []
    # Neither `:memory:` nor a URL.
    paths = [os.path.realpath(name) for name in names if not name.startswith((":", "file:"))]
    return sorted({path[len(here) :] for path in paths if path.startswith(here)})


def main(module: str, *words: str) -> None:
    started, pools = time.monotonic(), {*words} - {BEAT, BEFORE_SERVERS}
    watch_writes()
    servers = ServerWatch(is_active=BEFORE_SERVERS in words)
    try:
        app = imported_app(module)
        for name in ("rabbitry_beat", "rabbitry_probe", *{"gevent", "eventlet"} & pools) if pools else ():
            __import__(name)
        seconds = time.monotonic() - started
        if pools and (refused := refused_settings(app, has_beat=BEAT in words)):
            print("\n" + json.dumps({"refused": refused}))
            return
        report = report_of(app)
        addresses = [*Project.of(report["project"]).addresses, *(own_brokers(app) if pools else ())]
        if any(address["error"] and address["kind"] != DATABASE for address in addresses):
            servers.end_if_used()
        # From here on, connections are not the application's.
        servers.places.clear()
        result = {
            "tasks": sorted(name for name in app.tasks if not name.startswith("celery.")),
            "ignored": ignored_settings(app),
            "development": loaded_values(setting_tables(app), [*OPENED], module),
            "databases": database_files(app),
            "report": report,
            "left_behind": left_behind(app),
            "addresses": addresses,
            "writes": writes(),
            "seconds": round(seconds, 1),
        }
    except (Exception, SystemExit) as error:
        servers.end_if_used()
        if "Cannot mix new" in str(error):
            print("\n" + json.dumps({"mixed": old_settings()}))
        raise
    print("\n" + json.dumps(result))


if __name__ == "__main__":
    main(*sys.argv[1:])
