"""Runs pip or uv for `./inv`, with this machine's proxy, index and certificates.

The environment is still empty, so this file and its imports need only the standard library.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import downloads
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import masked, without_logins

from rabbitry.controller import programs

BUNDLES = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt")
UNTRUSTED = re.compile(r"CERTIFICATE_VERIFY_FAILED|invalid peer certificate")
MOST_LINES = 10


def fetch(command: Sequence[str]) -> None:
    """Run the command, and end this process with an error and a hint if it fails."""
    variables = downloads.for_python_packages() | {
        "UV_SYSTEM_CERTS": "1",
        "PIP_DISABLE_PIP_VERSION_CHECK": "1",
    }
    # pip brings its own certificates, without those that a company has added to the machine.
    for bundle in (variables.get("PIP_CERT", ""), variables.get("SSL_CERT_FILE", ""), *BUNDLES):
        if Path(bundle).is_file():
            variables |= {"PIP_CERT": bundle, "SSL_CERT_FILE": bundle}
            break
    answer = programs.run(command, environment=variables)
    if answer.code:
        cause, setting = _explained(answer.lines, variables)
        sys.exit(
            f"error: Rabbitry's packages could not be installed: {cause}\n\nhint: {setting} ./inv --list"
        )


def _explained(lines: Sequence[str], variables: Mapping[str, str]) -> tuple[str, str]:
    """Return (why the command has failed, the variable that may mend it)."""
    address = without_logins(variables.get("PIP_INDEX_URL", ""))
    index = f"the package index `{address}`" if address else "the package index"
    if any(map(UNTRUSTED.search, lines)):
        return f"this machine does not trust the certificate of {index}", "PIP_CERT=/path/to/company-ca.crt"
    if any(map(downloads.NO_NETWORK.search, lines)):
        return downloads.unreachable(index, variables), "https_proxy=http://proxy.example.org:3128"
    return "\n  ".join(masked(lines[-MOST_LINES:], ())), "PIP_INDEX_URL=https://index.example.org/simple"


if __name__ == "__main__":
    fetch(sys.argv[1:])
