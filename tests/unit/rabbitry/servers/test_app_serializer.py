"""Messages of an application that takes no JSON are encoded and decoded by its own Python."""

from __future__ import annotations

import pickle
import sys
from dataclasses import replace
from types import SimpleNamespace

import pytest
from kombu import serialization

from rabbitry.connections import connect
from rabbitry.errors import StackError
from rabbitry.servers import app_serializer
from rabbitry.stack.model import Client
from tests.unit.shared.stack import stack_document

SECRET = Client("secret", "application/x-secret", "binary", accepts_json=False)
CODE = """\
import pickle
from celery import Celery
from kombu.serialization import register
print("noise")
register("secret", lambda body: pickle.dumps(body)[::-1], lambda data: pickle.loads(data[::-1]),
         "application/x-secret", "binary")
app = Celery("shop")
app.conf.task_serializer = "secret"
"""


@pytest.fixture
def stack(tmp_path, monkeypatch):
    (tmp_path / "shop.py").write_text(CODE)
    monkeypatch.chdir(tmp_path)
    here = SimpleNamespace(
        enter=lambda: None,
        piped=lambda _, words: SimpleNamespace(argv=[sys.executable, *words[1:]], stdin="a password\n"),
    )
    monkeypatch.setattr(connect, "to", lambda *_: here)
    stack = stack_document.stack()
    return replace(stack, apps=(replace(stack.app, module="shop", client=SECRET),))


def test_its_own_serializer_is_used_in_both_directions(stack):
    with app_serializer.opened(None, stack):
        name = app_serializer.register(stack.app)["task_serializer"]
        content_type, encoding, data = serialization.dumps([[2, 3], {}], name)
        assert (content_type, pickle.loads(data[::-1])) == (SECRET.content_type, [[2, 3], {}])
        answer = pickle.dumps({"args": [range(3)]})[::-1]
        assert serialization.loads(answer, content_type, encoding) == {"args": ["range(0, 3)"]}
        with pytest.raises(Exception, match="the serializer `secret` of `shop` fails"):
            serialization.loads(b"rubbish", content_type, encoding)
    assert app_serializer.register(stack.app) == {}


def test_an_application_that_cannot_be_imported_is_named_with_the_error(stack, tmp_path):
    (tmp_path / "shop.py").write_text("raise KeyError('SECRET_KEY')")
    with pytest.raises(StackError) as raised, app_serializer.opened(None, stack):
        pass
    assert "`shop`" in raised.value.message and "SECRET_KEY" in raised.value.log[-1]


def test_an_application_with_json_needs_no_host(stack, monkeypatch):
    monkeypatch.delattr(connect, "to")
    with app_serializer.opened(None, replace(stack, apps=(replace(stack.app, client=Client()),))):
        assert app_serializer.register(stack.app) == {}
