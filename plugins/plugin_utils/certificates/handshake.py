"""Shakes hands in memory between a server with a company's files and a client that trusts its CA."""

from __future__ import annotations

import ssl
from collections.abc import Mapping
from contextlib import suppress

from ...module_utils.network import tls

# TLS 1.2 needs three flights of the client.
FLIGHTS = 4


def handshake_error(source: Mapping[str, str], name: str, flags: ssl.VerifyFlags) -> str:
    """Try a TLS handshake in memory with a server called `name`, and return OpenSSL's error message; "" when
    a client with these verification flags connects.

    `source` has the paths `certificate`, `key` and `ca`.
    """
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    try:
        serving = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        # With a password OpenSSL does not ask the terminal for one.
        serving.load_cert_chain(source["certificate"], source["key"], password="")
        server = serving.wrap_bio(to_server, to_client, server_side=True)
        calling = ssl.create_default_context(cafile=source["ca"])
        client = tls.with_flags(calling, flags).wrap_bio(to_client, to_server, server_hostname=name)
        for _ in range(FLIGHTS):
            with suppress(ssl.SSLWantReadError):
                client.do_handshake()
                return ""
            with suppress(ssl.SSLWantReadError):
                server.do_handshake()
    except ssl.SSLCertVerificationError as error:
        return error.verify_message.rstrip(".")
    except ssl.SSLError as error:
        return str(error.reason or error).lower().replace("_", " ")
    return "the handshake does not finish"
