"""Passwords that leave in no form: plain, quoted for a URL, encoded for HTTP, on a command line."""

from __future__ import annotations

import base64
import json
import re
from urllib.parse import quote

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import (
    masked,
    secrets_of,
    without_logins,
    without_password,
)

from tests.support.repository import python_files
from tests.support.repository import text as text_of

SECRET = "s3cret pass/@:%\"'"


@pytest.mark.parametrize(
    "form",
    [
        SECRET,
        quote(SECRET, safe=""),
        quote(SECRET),
        base64.b64encode(SECRET.encode()).decode(),
        json.dumps({"password": SECRET})[1:-1],
    ],
)
def test_a_known_secret_leaves_in_no_form(form: str) -> None:
    document = {"lines": [f"before {form} after"], "more": {"deep": (form,)}}
    text = json.dumps(masked(document, [SECRET]))
    assert "s3cret" not in text
    assert "before" in text and "after" in text


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("amqp://app:other@web1:5672/app", "amqp://app:***@web1:5672/app"),
        ("redis://:other@web1:6379/0", "redis://:***@web1:6379/0"),
        ("amqp://guest:guest@127.0.0.1//", "amqp://guest:guest@127.0.0.1//"),
        (
            "consumer: Cannot connect to amqp://app:**@h//: no",
            "consumer: Cannot connect to amqp://app:**@h//: no",
        ),
        ("redis-cli -a other ping", "redis-cli -a *** ping"),
        ("flower --basic_auth=me:other", "flower --basic_auth=***"),
        (
            "ValueError: Port could not be cast to integer value as 'pa'",
            "ValueError: Port could not be cast to integer value as '***'",
        ),
        ("invalid literal for int() with base 10: 'o'ther'", "invalid literal for int() with base 10: '***'"),
        ("requirepass other", "requirepass ***"),
        ("amqp://u:p@ss'w@h/v failed", "amqp://u:***@h/v failed"),
        ("beam.smp -setcookie other -name a", "beam.smp -setcookie *** -name a"),
        ("flower --cookie_secret=abc --oauth2_secret=xyz", "flower --cookie_secret=*** --oauth2_secret=***"),
        ("--requirepass 'two words' --port 1", "--requirepass *** --port 1"),
        ("{'password': 'hunter2', 'host': 'h'}", "{'password': ***, 'host': 'h'}"),
        ("FATAL: password=hunter2 host=h", "FATAL: password=*** host=h"),
        ("Redis refuses the password at h:1", "Redis refuses the password at h:1"),
        ("WRONGPASS invalid username-password pair", "WRONGPASS invalid username-password pair"),
    ],
)
def test_an_unknown_password_is_hidden_where_one_must_be(line: str, shown: str) -> None:
    assert masked(line, []) == shown


@pytest.mark.parametrize("password", ["redis", "rabbitmq", "celery"])
def test_a_password_that_is_an_everyday_word_hides_no_evidence(password: str) -> None:
    found = {"redis": {"fault": "redis-server refuses"}, "rabbitmq": {"celery@web1": []}}
    assert masked(found, [password]) == found


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("Connected to amqp://awesome:**@h:5672/awesome", "Connected to amqp://awesome:**@h:5672/awesome"),
        ("postgres://awesome:awesome@h/awesome", "postgres://awesome:***@h/awesome"),
        ("password=awesome user=awesome", "password=*** user=awesome"),
        ("awesome-jobs is a queue, awesomely is not", "awesome-jobs is a queue, ***ly is not"),
        ("awesome-jobs-9 is a password", "*** is a password"),
        ("YXdlc29tZQ== is one too", "*** is one too"),
    ],
)
def test_a_name_stays_beside_an_equal_password(line: str, shown: str) -> None:
    """Also one that a password is a part of."""
    assert masked(line, ["awesome", "awesome-jobs-9"], ["awesome", "awesome-jobs", "other"]) == shown


def test_the_names_in_a_document_stay() -> None:
    assert masked({"settings": {"save": "settings"}}, ["settings"]) == {"settings": {"save": "***"}}


def test_what_is_no_text_and_what_is_too_short_stays() -> None:
    assert masked([1, None, True, 1.5, "the app"], ["app", ""]) == [1, None, True, 1.5, "the app"]


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("DRIVER={x};UID=sa;PWD={a; b};DATABASE=shop", "DRIVER={x};UID=sa;PWD=***;DATABASE=shop"),
        ("UID=sa;Pwd=hunter2;Encrypt=no", "UID=sa;Pwd=***;Encrypt=no"),
        ("Authorization: Bearer abc.def-1 was refused", "Authorization: *** was refused"),
        ("{'Authorization': 'Basic YTpi', 'a': 1}", "{'Authorization': ***, 'a': 1}"),
        ("Invalid header value b'Bearer eyJhbG1.x9'", "Invalid header value b'Bearer ***'"),
        ("404 for url: https://hooks.slack.com/services/T/B/x", "404 for url: https://hooks.slack.com/***"),
        ("'https://discord.com/api/webhooks/1/x' said", "'https://discord.com/api/webhooks/***' said"),
        ("GET /maps?q=a&key=AIza1&z=2", "GET /maps?q=a&key=***&z=2"),
        ("HASH_SALT=abc {'private_key': 'x y'}", "HASH_SALT=*** {'private_key': ***}"),
    ],
)
def test_a_value_is_hidden_after_each_name_of_a_secret(line: str, shown: str) -> None:
    assert masked(line, []) == shown == masked(shown, [])


@pytest.mark.parametrize(
    "line",
    [
        ".> celery exchange=celery(direct) key=celery",
        "{'routing_key': 'mail', 'passive': True} author=ann db0:keys=3",
        "cannot call the webhook: timeout; the bearer of bad news",
        "PWD=/opt/rabbitry/current",
    ],
)
def test_what_only_sounds_like_a_secret_stays(line: str) -> None:
    assert masked(line, []) == line


def test_no_other_file_has_a_list_of_the_names_of_secrets() -> None:
    listing = re.compile(r"(?=.*\b(pass|token)\w*\|)(?=.*\bsecret\||.*\|secret\b)", re.I)
    files = [path for top in ("rabbitry/", "plugins/", "roles/") for path in python_files(top)]
    having = [path.name for path in files if any(map(listing.match, text_of(path).splitlines()))]
    assert having == ["masking.py"]


@pytest.mark.parametrize(
    ("url", "alone", "in_a_text"),
    [
        ("amqp://app:p@ss/#?@h:5672/v", "amqp://app:***@h:5672/v", "amqp://***@h:5672/v"),
        ("redis://:sesame@h/0", "redis://:***@h/0", "redis://***@h/0"),
        ("https://ann@corp.org:sesame@h/simple", "https://ann@corp.org:***@h/simple", "https://***@h/simple"),
        ("amqp://app:sesame.git@h//", "amqp://app:***@h//", "amqp://***@h//"),
        ("amqp://app:open/sesame.git@h//", "amqp://app:***@h//", "amqp://***@h//"),
        ("rediss://:80/a.git@h/0", "rediss://:***@h/0", "rediss://***@h/0"),
        ("https://ann:open/sesame.git@h/simple", "https://ann:***@h/simple", "https://***@h/simple"),
        ("https://a:x.git@h/a.git@v1", "https://a:***@h/a.git@v1", "https://***@h/a.git@v1"),
        ("https://token@h/a", "https://token@h/a", "https://***@h/a"),
        ("git+https://a:sesame@h/a.git@v1", "git+https://a:***@h/a.git@v1", "git+https://***@h/a.git@v1"),
        *(
            (same,) * 3
            for same in ("git+ssh://git@h:22/a@v1", "https://h:8443/a.git@v1", "https://h/@a", "/a@b")
        ),
    ],
)
def test_the_login_of_a_url_is_hidden(url: str, alone: str, in_a_text: str) -> None:
    assert without_password(url) == masked(url, ()) == alone
    assert without_logins(f"at {url} as a@b") == f"at {in_a_text} as a@b"


def test_a_url_that_stands_alone_may_have_any_character_in_its_login() -> None:
    assert without_password("amqp://o'b/x:open sesame@h//", "") == "amqp://o'b/x@h//"
    assert without_password("redis://:sesame@h/0", "") == "redis://h/0"


@pytest.mark.parametrize("separator", ",;")
def test_a_password_is_found_behind_a_url_without_one(separator: str) -> None:
    assert "sesame" in secrets_of({"BROKERS": f"amqp://u@h:5672{separator}amqp://v:sesame@g"})
