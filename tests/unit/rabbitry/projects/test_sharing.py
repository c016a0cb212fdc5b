"""In doubt a file of `.rabbitry` stays out of git, and what `init` says about git is what git does."""

from __future__ import annotations

import subprocess

import pytest

from rabbitry.projects import sharing
from rabbitry.stack.project_folder import SETTINGS
from tests.unit.shared.projects.user_machine import ENCRYPTED, here, in_git, servers, with_settings

__all__ = ["here"]

SOURCE = 'stack_app_source: "{{ project_folder }}"\nstack_app_environment:\n  '
PROMISE = "git leaves passwords"


def printed(capsys):
    """The output as one line: where its lines break depends on the length of the temporary folder's path."""
    return " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(
    "line",
    [
        "STRIPE_API_KEY: sk_live_1234",
        "API_TOKEN_PROD: abc",
        "DB_PASSWORD_1: 1234",
        "SECRET_KEY_BASE: words",
        "AWS_SECRET_ACCESS_KEY: /made/up",
        "MAIL_PASSWORD: .hush",
        "DB: host=db user=shop password=hush",
        "DB: 'Server=db;Uid=shop;Pwd=hush;'",
        "STORAGE: AccountName=shop;AccountKey=hush==",
        "DB: jdbc:postgresql://db/shop?user=shop&password=hush",
        "CACHE: redis://:admin@cache",
        'DB: "postgresql://shop:hush@{{ database_host }}/shop"',
        "SENTRY: https://hush@sentry.example.org/1",
        "STRIPE: sk_live_4eC39HqLyjWDarjtT1",
        'NOTIFY: ["slack:https://hooks.slack.com/services/T0/B0/x"]',
        """OPTIONS: '{"user": "shop", "password": "hush"}'""",
        "API_KEYS: {stripe: hush}",
        "RUN: report --api-key hush",
        "RUN: [report, --token, hush]",
        "DB_PASSWORD:hush",
        "DB_PASSWORD: \"{{ lookup('env', 'DB') | default('hush') }}\"",
        'DB_PASSWORD: !unsafe "{{hush}}"',
        "# DB_PASSWORD: hush",
        "A: 1  # was postgresql://shop:hush@db/shop",
        "A: 1  # was postgresql://shop:MYPASSWORD@db/shop",
        "A: 1  # the old password is swordfish",
        "A: 1  # password hunter2 until May",
        f"A: {'a' * 400}",
    ],
)
def test_a_line_that_may_have_a_secret_is_found(tmp_path, line):
    (tmp_path / "a.yml").write_text(f"{SOURCE}{line}\n")
    assert sharing.secret_lines(tmp_path / "a.yml") == [3]


@pytest.mark.parametrize(
    "line",
    [
        'DB: "postgresql://shop:{{ vault_password }}@db/shop?sslmode=require"',
        'DB: "host=db password={{ vault_password }}"',
        'HOOK: "https://hooks.slack.com/{{ vault_hook }}"',
        "SECRET_KEY: '{{ stack_app_secret_key }}'",
        "DB_PASSWORD: !vault '$ANSIBLE_VAULT;1.1;AES256 61626364656667686970717273a'",
        "BROKER: amqp://guest:guest@localhost",
        "a: {key: ~/backup.key, routing_key: mails, TLS_KEY: /etc/ssl/shop, key_file: keys/deploy}",
        "a: {USE_AUTH: true, TOKEN_TTL: 3600, API_KEY: ''}",
        "RUN: gunicorn passport.auth:app --workers 2",
        "SOURCE: git+ssh://git@example.org/shop.git@0123456789abcdef0123456789abcdef01234567",
        '# API_TOKEN: ""  # needed, shop/secrets.py:4',
        "# The password is in the vault.",
        "# Your database, such as postgresql://shop:PASSWORD@db1/shop.",
        "# Where your application is: a directory, `git+https://…@ref`, a wheel",
        "KEYCLOAK_REALM: shop  # no secret",
    ],
)
def test_a_line_without_a_secret_is_not(tmp_path, line):
    (tmp_path / "a.yml").write_text(f"{SOURCE}{line}\n")
    assert sharing.secret_lines(tmp_path / "a.yml") == []


@pytest.mark.parametrize(
    "content",
    [
        f"{SOURCE}DB: @hush\n".encode(),
        f"{SOURCE}A: 1\n---\nB: hush\n".encode(),
        f"{SOURCE}A: 1\n".encode() + b"# \x81\n",
        f"{SOURCE}DB_PASSWORD: hush\n".replace("\n", "\r\n").encode("utf-16"),
        f"{SOURCE}A: {'[' * 2000}{']' * 2000}\n".encode(),
        f"{SOURCE}A: &a [*a]\n".encode(),
    ],
    ids=["error", "two documents", "encoding", "utf-16", "deep", "alias"],
)
def test_a_file_in_doubt_stays_out_of_git(here, capsys, content):
    shop = with_settings(here, b"")
    (shop / SETTINGS).with_name("more.yml").write_bytes(content)
    in_git(shop)
    servers(here, shop, "web1")
    assert "more.yml" not in in_git(shop) and "more.yml out" in printed(capsys)


def test_each_other_file_of_the_folder_is_judged_too(here, capsys):
    shop = with_settings(here, b"")
    own = shop / SETTINGS.parent
    (own / "group_vars").mkdir()
    files = {"group_vars/prod.yml": b"db_password: hush\n", "vault word [old]": b"hush\n"}
    for name, content in {**files, "group_vars/all.yml": ENCRYPTED}.items():
        (own / name).write_bytes(content)
    servers(here, shop, "web1")
    assert in_git(shop) == [".gitignore", "all.yml", "prod.yml", "rabbitry.yml", "settings.yml"]
    assert printed(capsys).count("git leaves ") == len(files) + 1
    # In a colleague's clone, which lacks the files.
    before = (own / ".gitignore").read_text()
    for name in files:
        (own / name).unlink()
    servers(here, shop)
    assert (own / ".gitignore").read_text() == before


def test_a_gitignore_with_lines_of_the_user_is_completed(here):
    shop = with_settings(here, f"{SOURCE}DB_PASSWORD: hush\n".encode())
    (shop / ".rabbitry/.gitignore").write_bytes(b"# f\xfcr Ann\r\n*.bak")
    prod = servers(here, shop, "web1")
    prod.prepare()
    prod.secrets.write_text("{}")
    (prod.root / "prod.bak").write_text("a: 1")
    assert in_git(shop) == [".gitignore", "prod.yml", "rabbitry.yml"]


@pytest.mark.parametrize("name", ["settings.yml", ".state/prod/secrets/app"])
def test_a_secret_that_git_has_already_is_not_called_left_out(here, capsys, name):
    shop = with_settings(here, f"{SOURCE}DB_PASSWORD: hush\n".encode())
    (path := shop / ".rabbitry" / name).parent.mkdir(parents=True, exist_ok=True)
    path.touch()
    in_git(shop)
    subprocess.run(["git", "add", path], cwd=shop, check=True)
    prod = servers(here, shop, "web1")
    said = capsys.readouterr().out
    assert PROMISE not in said and "--cached" in said
    assert len(sharing.warnings(prod)) == (name == "settings.yml")
    subprocess.run(said[said.index("git rm") :].splitlines()[0], shell=True, cwd=shop, check=True)
    servers(here, shop)
    assert PROMISE in printed(capsys) and path.name not in in_git(shop)


def test_a_rule_that_hides_only_the_settings_is_named(here, capsys):
    shop = here.project("shop")
    (shop / ".gitignore").write_text("settings.yml\n")
    in_git(shop)
    servers(here, shop, "web1")
    assert ".gitignore:1 keeps" in printed(capsys)
