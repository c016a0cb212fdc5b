"""The address of a database: what is refused, and what a host says of it. A flow test has the real server."""

from __future__ import annotations

import contextlib
import socket
import struct
import threading

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import address_trial, addresses
from ansible_collections.rabbitry.stack.plugins.module_utils.network import database_login as database
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import database as preflight

SECRET = "s3cret"


def app(url: str) -> dict[str, str]:
    return {"name": "", "label": "app", "database_url": url}


def said(url: str) -> str:
    (fault,) = preflight.judge(database.connection_fault(url), app(url), "web1")
    assert SECRET not in fault.message + fault.hint
    return f"{fault.message}\n{fault.hint}"


def test_the_proof_is_that_of_rfc_7677() -> None:
    nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
    proof = database.scram_proof(
        "pencil", "n=user,r=rOprNGfwEbeRWgbNEkqO", f"r={nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"
    )
    assert proof == f"c=biws,r={nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="


@pytest.mark.parametrize(
    ("url", "places", "password"),
    [
        ("postgresql+asyncpg://u:a%2Fb@DB1/shop", [("db1", 5432)], "a/b"),
        ("postgres://u:p@ss@one:6000,[::1]/shop", [("one", 6000), ("::1", 5432)], "p@ss"),
        ("postgres://u:p@[::1]:6000,[::2],db/shop", [("::1", 6000), ("::2", 5432), ("db", 5432)], "p"),
        ("postgresql:///shop?host=/run/pg&port=6000", [("/run/pg", 6000)], ""),
        ("postgresql://%2Frun%2Fpg/shop", [("/run/pg", 5432)], ""),
        ("mysql://u:p@db/shop", [("db", 3306)], "p"),
    ],
)
def test_the_parts_of_an_address(url, places, password) -> None:
    address = database.Address.of(url)
    assert (address.places, address.password, address.name) == (places, password, "shop")


@pytest.mark.parametrize(
    ("url", "runs_on", "words"),
    [
        ("postgresql://", "hosts", "names no database yet"),
        (f"postgresql://u:{SECRET}/x@db/shop", "hosts", "its password is not percent-encoded"),
        (f"postgresql://u:12#{SECRET}@db/shop", "hosts", "its password is not percent-encoded"),
        (f"postgresql://u:{SECRET}@localhost/shop", "compose", "in a container is the container itself"),
    ],
)
def test_an_address_that_cannot_work_is_refused_and_not_tried(url, runs_on, words) -> None:
    (fault,) = preflight.check([app(url)], runs_on)
    assert words in fault.message and SECRET not in fault.message + fault.hint
    assert preflight.probe_request([app(url)], runs_on) == []


def test_a_file_is_not_tried_and_a_socket_must_exist(tmp_path) -> None:
    assert database.connection_fault("sqlite:////srv/shop.db") is None and not list(
        preflight.check([app("sqlite://")], "hosts")
    )
    assert f"{tmp_path}/.s.PGSQL.5432 does not exist" in said(f"postgresql:///shop?host={tmp_path}")


def test_a_port_that_nobody_listens_on() -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        place = f"127.0.0.1:{closed.getsockname()[1]}"
        assert f"host web1: {place} refuses connections\nnc -zv" in said(f"mysql://u:{SECRET}@{place}/shop")
        assert "docs/database.md" in said(f"postgresql://u:{SECRET}@{place}/shop")


@pytest.mark.parametrize(
    ("declared", "why", "hint"),
    [
        ("shop:a@localhost/shop", "refused", "sudo systemctl start postgresql"),
        ("shop:a@localhost/shop", "login", "correct the user and the password in `stack_app_database_url`"),
        ("shop:a@localhost/shop", "", "fix this error in the database"),
        ("", "refused", "sudo systemctl start postgresql"),
        ("", "login", ""),
        ("shop:other@localhost/shop", "login", ""),
        ("shop:a@db1/shop", "refused", ""),
    ],
)
def test_the_applications_trial_blames_its_settings_only_where_they_may_be_at_fault(
    monkeypatch, declared, why, hint
):
    fault = {"why": why, "text": "", "place": "127.0.0.1:5432"} if why else None
    monkeypatch.setattr(database, "connection_fault", lambda _: fault)
    monkeypatch.setenv("DATABASE_URL", declared and f"postgresql://{declared}")
    (address,) = addresses.of_url("URL", "postgresql://shop:a@127.0.0.1:5432/shop", is_needed=True)
    remedy = address_trial.server_remedy(address)
    assert remedy.startswith(hint) and bool(remedy) == bool(hint)
    if declared and why and hint:
        assert said(f"postgresql://{declared}").endswith(remedy)


def error(code: str, text: str) -> bytes:
    body = f"SFATAL\0C{code}\0M{text}\0\0".encode()
    return b"E" + struct.pack("!I", len(body) + 4) + body


@pytest.mark.parametrize(
    ("answer", "words"),
    [
        (b"N" + error("3D000", 'database "shop" does not exist'), "createdb --owner u shop"),
        (b"HTTP/1.1 400 Bad Request\r\n\r\n", "does not answer as PostgreSQL does"),
    ],
)
def test_what_a_server_answers(answer: bytes, words: str) -> None:
    def serve(server: socket.socket) -> None:
        with server.accept()[0] as client, contextlib.suppress(ConnectionError):
            client.recv(8)
            client.sendall(answer)
            client.recv(1000)

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, args=[server], daemon=True).start()
        assert words in said(f"postgresql://u:{SECRET}@127.0.0.1:{server.getsockname()[1]}/shop")
