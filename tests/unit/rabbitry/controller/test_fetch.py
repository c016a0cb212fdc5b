"""`./inv` fetches its packages as the machine is set up, and names what stands in the way."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from rabbitry.controller.fetch import fetch
from tests.support.repository import ROOT

DNS = "Failed to establish a new connection: [Errno -3] Temporary failure in name resolution"


def test_a_company_has_its_certificates_and_index_before_any_package_is_there(
    tmp_path: Path, monkeypatch
) -> None:
    certificates, noted = tmp_path / "ca.crt", tmp_path / "noted"
    certificates.touch()
    monkeypatch.setenv("PIP_CERT", str(certificates))
    monkeypatch.setenv("PIP_INDEX_URL", "https://index.example.org/simple")
    uv = ["sh", "-c", f"echo $UV_DEFAULT_INDEX $SSL_CERT_FILE >{noted}"]
    subprocess.run([sys.executable, "-Sm", "rabbitry.controller.fetch", *uv], cwd=ROOT, check=True)
    assert noted.read_text() == f"https://index.example.org/simple {certificates}\n"


@pytest.mark.parametrize(
    ("printed", "proxy", "said"),
    [
        (DNS, "", "`https://***@index/simple` cannot be reached over the network\n\nhint: https_proxy="),
        ("tunnel error: unsuccessful", "http://ann:sesame@gate:3128", "through the proxy `gate:3128`"),
        (
            "invalid peer certificate: UnknownIssuer",
            "",
            "of the package index `https://***@index/simple`\n\nhint: PIP_CERT=",
        ),
        ("https://ann:sesame@index/simple lacks uv", "", "lacks uv\n\nhint: PIP_INDEX_URL="),
    ],
)
def test_a_failure_is_one_sentence_without_a_password(
    printed: str, proxy: str, said: str, monkeypatch
) -> None:
    monkeypatch.setenv("https_proxy", proxy)
    monkeypatch.setenv("PIP_INDEX_URL", "https://ann:sesame@index/simple")
    with pytest.raises(SystemExit) as ended:
        fetch(["sh", "-c", 'echo "$0" >&2; exit 1', printed])
    assert said in ended.value.code and "sesame" not in ended.value.code
    assert ended.value.code.startswith("error: ") and ended.value.code.count("\n") == 2
