"""Imports an application, and logs in to the stack's Redis at each address that the application has for it.

Argument: the module as for `celery -A`. The last output is JSON: {"refused": {setting or variable: error}}.
"""

from __future__ import annotations

import json
import os
import sys

from ..messages.masking import masked, secrets_of
from .addresses import REDIS, Address, addresses_of
from .stack_servers import SECONDS, stack_urls


def _log_in(address: Address, *, is_encrypted: bool) -> None:
    address.connect()
    if address.password and not address.user and not address.is_needed and not is_encrypted:
        # The code has made no client yet. With protocol 2, the default before redis-py 8, that client sends
        # the password alone, which Redis refuses while its user `default` has none.
        from redis import Redis

        with Redis(*address.place, password=address.password, socket_timeout=SECONDS) as client:
            client.execute_command("AUTH", address.password)


def main(module: str) -> None:
    from celery.app.utils import find_app

    app = find_app(module)
    app.loader.import_default_modules()
    app.finalize()
    servers, refused = stack_urls(), {}
    for address in addresses_of(app):
        url = servers.get(address.place)
        if address.kind == REDIS and url and url.scheme != "sentinel":
            try:
                _log_in(address, is_encrypted=url.scheme == "rediss")
            except Exception as error:
                text = " ".join(str(error).split())
                refused[address.name] = masked(text, [address.password, *secrets_of(os.environ, 8)])[:300]
    print("\n" + json.dumps({"refused": refused}))


if __name__ == "__main__":
    main(*sys.argv[1:])
