"""Downloads use the machine's proxy, index and certificates, and nothing else does."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import downloads, programs
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import uv

from tests.support.repository import files, text

PIP, UV = ".config/pip/pip.conf", ".config/uv/uv.toml"
OF_PIP = "[global]\nindex-url = https://pip\n"
PROXY = "http://ann:sesame@gate:3128"


def at_home(texts: dict[str, str]) -> None:
    for name, content in texts.items():
        (Path.home() / name).parent.mkdir(parents=True)
        (Path.home() / name).write_text(content, encoding="utf-8")


@pytest.mark.parametrize(
    ("texts", "variables", "index"),
    [
        ({}, {}, None),
        ({PIP: OF_PIP}, {}, "https://pip"),
        ({PIP: "\ufeff[global]\r\nindex_url:https://a:p%40@b\r\n"}, {}, "https://a:p%40@b"),
        ({PIP: OF_PIP, ".pip/pip.conf": "[global]\nindex-url = https://old"}, {}, "https://pip"),
        ({PIP: "[install]\nindex-url = https://install\n" + OF_PIP}, {}, "https://install"),
        ({PIP: OF_PIP}, {"PIP_CONFIG_FILE": os.devnull}, None),
        ({PIP: "no section", UV: "[["}, {}, None),
        ({PIP: OF_PIP, UV: "[[index]]\nname='a'\nurl='https://uv'\ndefault=true"}, {}, "a=https://uv"),
        ({PIP: OF_PIP, UV: "[[index]]\nurl='https://further'"}, {}, "https://pip"),
        ({UV: "index-url='https://uv'"}, {"PIP_INDEX_URL": "https://shell"}, "https://shell"),
    ],
)
def test_the_index_is_the_one_that_the_user_has_set(texts, variables, index, monkeypatch) -> None:
    at_home(texts)
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    given = uv.environment("")
    assert given.get("UV_DEFAULT_INDEX") == index
    assert given.get("PIP_INDEX_URL") == (index and index.removeprefix("a="))


def test_the_inventory_and_then_the_requirements_win_over_the_machine() -> None:
    at_home({PIP: OF_PIP})
    own = "six\n--index-url https://own"
    assert uv.environment("", "https://stack", own)["UV_DEFAULT_INDEX"] == "https://stack"
    assert "UV_DEFAULT_INDEX" not in uv.environment("", "", own)
    assert "UV_DEFAULT_INDEX" in uv.environment("", "", "--extra-index-url https://own")


def test_pips_settings_reach_uv_behind_sudo_and_not_apt(monkeypatch) -> None:
    monkeypatch.delenv("SSL_CERT_FILE", raising=False)
    at_home({PIP: f"[global]\nproxy = {PROXY}\ncert = ~/ca.crt\ntrusted-host = a\n  b"})
    monkeypatch.setattr(programs, "download_variables", downloads.of_this_account())
    (Path.home() / PIP).unlink()
    wanted = {"https_proxy": PROXY, "SSL_CERT_FILE": f"{Path.home()}/ca.crt", "UV_INSECURE_HOST": "a b"}
    assert uv.environment("").items() >= wanted.items()
    assert "https_proxy" not in downloads.environment() and "HOME" not in programs.download_variables


def test_only_downloads_get_the_proxy_and_no_error_has_its_password(monkeypatch) -> None:
    monkeypatch.setattr(programs, "download_variables", downloads.through_proxy(PROXY, "a, .b"))
    assert downloads.environment()["no_proxy"] == "localhost,127.0.0.1,a,.b"
    assert "sesame" not in programs.run(["env"]).stdout
    with pytest.raises(DeploymentError, match="through the proxy `gate:3128`") as caught:
        uv.run(["sh", "-c", "echo error: tunnel error at $https_proxy; exit 2"], uv.environment(""), "uv")
    assert "stack_proxy" in caught.value.hint and "sesame" not in f"{caught.value}{caught.value.log}"


def test_no_request_to_the_stacks_servers_heeds_a_proxy() -> None:
    source = ("playbooks/", "plugins/", "rabbitry/", "roles/")
    texts = {
        path: text(path) for path in files() if str(path).startswith(source) and "molecule" not in path.parts
    }
    heeding = re.compile(r"urlopen\(|build_opener\((?!urllib.request.ProxyHandler\(\{\}\))")
    # Downloads of Python, and the receivers of alerts.
    assert {path.name for path in texts if heeding.search(texts[path])} == {
        "python_download.py",
        "targets.py",
    }
    for path, content in texts.items():
        assert len(re.findall(r"builtin\.uri:(?! \*)", content)) == content.count("use_proxy: false"), path
