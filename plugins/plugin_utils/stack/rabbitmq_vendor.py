"""Package sources for a pinned RabbitMQ release from the vendor's own repositories."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, TypedDict
from urllib.parse import urlsplit

from ...module_utils.messages.hints import for_ansible
from ..fault import Fault
from .rabbitmq_releases import erlang_mismatch

# The variable that chooses the source, by the prefix of its variables: the role's, and the inventory's.
SOURCE = {"rabbitmq": "rabbitmq_package_source", "stack_rabbitmq": "stack_rabbitmq_source"}
# RabbitMQ's pages that list the repositories' URLs, by family of distributions.
PAGES = {"Debian": "docs/install-debian", "RedHat": "docs/install-rpm"}
# For these suites the vendor has no repository with Erlang, and tests with the distribution's.
ERLANG_OF_DISTRIBUTION = ("trixie",)
# The vendor has no repositories for these suites, and names others for them.
OTHER_SUITE = {"resolute": "noble"}
# The vendor's packages for RHEL 9 are also those for RHEL 10 and Fedora.
ENTERPRISE_RELEASE = "9"
# apt's priority: above other repositories (500), below 1000, which would downgrade installed packages.
PRIORITY = 900
NAME = "rabbitry-rabbitmq"
ARMOUR = "-----BEGIN PGP PUBLIC KEY BLOCK-----"

APT_KEY = f"/etc/apt/keyrings/{NAME}.asc"
APT_SOURCES = f"/etc/apt/sources.list.d/{NAME}.sources"
APT_PINS = f"/etc/apt/preferences.d/{NAME}"
RPM_KEY = f"/etc/pki/rpm-gpg/RPM-GPG-KEY-{NAME}"
RPM_SOURCES = f"/etc/yum.repos.d/{NAME}.repo"

Files = list[dict[str, str]]


class VendorPackages(TypedDict):
    """The packages and repository files that install RabbitMQ from its vendor, as arguments for the module
    `packages`. If they cannot be determined, `fault` {message, hint} says why.
    """

    names: list[str]
    sources: list[dict[str, str]]
    fault: Mapping[str, object]


def rabbitmq_vendor(
    source: str,
    system: Mapping[str, Any],
    url: str = "",
    version: str = "",
    erlang_version: str = "",
    key: str = "",
) -> VendorPackages:
    """Return the packages and repository files that install RabbitMQ from its vendor, as arguments for the
    module `packages`: {names, sources, fault}.

    `system` are Ansible's facts: os_family, distribution, distribution_release; `key` is the text of the
    public key. `fault` is {message, hint}, both "" unless an argument is wrong. `names` and `sources` are
    empty then, and when the distribution is the source.
    """
    nothing: VendorPackages = {"names": [], "sources": [], "fault": {"message": "", "hint": ""}}
    if source == "distribution":
        return nothing
    family = str(system.get("os_family", ""))
    if fault := vendor_fault(family, url, version, erlang_version) or refuse_key(key):
        return {**nothing, "fault": for_ansible(fault.as_dict())}
    erlang = {"Debian": "erlang-base", "RedHat": "erlang"}[family]
    files = debian(system, url, version, erlang_version) if family == "Debian" else redhat(url, version)
    path = APT_KEY if family == "Debian" else RPM_KEY
    sources = [{"path": path, "content": key.rstrip() + "\n"}, *files]
    return {
        **nothing,
        "names": [f"rabbitmq-server={version}", f"{erlang}={erlang_version}"],
        "sources": sources,
    }


def vendor_fault(
    family: str, url: str, version: str, erlang_version: str, prefix: str = "rabbitmq"
) -> Fault | None:
    """Return a fault if RabbitMQ cannot be installed from its vendor with this URL and these versions, else
    None. `prefix` begins the variables' names in messages.

    An unknown `family` ("") is not judged.
    """
    if family and family not in PAGES:
        return Fault(
            f"RabbitMQ has no package repository for systems of the family {family}",
            f"write `{SOURCE[prefix]}: distribution`",
        )
    page = PAGES.get(family, PAGES["Debian"])
    write = f"write `{prefix}_vendor_url: https://…`   # RabbitMQ's page {page} names its mirrors"
    hint = f"{write}; your company's own mirror works too"
    if not url:
        return Fault(f"`{prefix}_vendor_url` is empty, so Rabbitry cannot find the vendor's packages", hint)
    place = urlsplit(url)
    if place.scheme not in ("http", "https", "file") or any(letter.isspace() for letter in url):
        return Fault(f"`{prefix}_vendor_url` is `{url}`, which is not a repository URL", hint)
    if place.username or place.password:
        where = "/etc/apt/auth.conf.d/rabbitmq.conf" if family != "RedHat" else "/etc/dnf/vars"
        return Fault(
            f"`{prefix}_vendor_url` contains credentials, which every user could read in the host's package "
            "sources",
            f"sudo $EDITOR {where}   # and take the login out of the URL",
        )
    if mismatch := erlang_mismatch(version, erlang_version):
        names = f"`{prefix}_vendor_version` and `{prefix}_vendor_erlang_version`"
        return Fault(
            f"{names} are not compatible: {mismatch}", f"write `{prefix}_vendor_erlang_version` of that range"
        )
    return None


def refuse_key(key: str) -> Fault | None:
    """Return a fault if the text is not an ASCII-armoured public key, or contains a private one;
    else None.
    """
    if ARMOUR in key and "PRIVATE KEY" not in key:
        return None
    return Fault(
        "`rabbitmq_vendor_key` is not a file with an ASCII-armoured public key",
        "gpg --armor --export KEY >key.asc   # and write `rabbitmq_vendor_key: key.asc`",
    )


def debian(system: Mapping[str, Any], url: str, version: str, erlang_version: str) -> Files:
    """apt's files of sources and pins for the vendor's packages."""
    name, suite = str(system["distribution"]).lower(), str(system["distribution_release"])
    suite = OTHER_SUITE.get(suite, suite)
    parts = ["rabbitmq-server"] if suite in ERLANG_OF_DISTRIBUTION else ["rabbitmq-erlang", "rabbitmq-server"]
    stanzas = [
        f"Types: deb\nURIs: {url.rstrip('/')}/{part}/{name}/{suite}\nSuites: {suite}\nComponents: main\n"
        f"Signed-By: {APT_KEY}\n"
        for part in parts
    ]
    pins = [
        f"Package: {package}\nPin: version {pattern(wanted)}\nPin-Priority: {PRIORITY}\n"
        for package, wanted in (("rabbitmq-server", version), ("erlang-*", erlang_version))
    ]
    return [
        {"path": APT_SOURCES, "content": "\n".join(stanzas)},
        {"path": APT_PINS, "content": "\n".join(pins)},
    ]


def pattern(version: str) -> str:
    """A regular expression for apt's pins: the version with any epoch, and any revision if it has none."""
    start = "" if ":" in version else "([0-9]+:)?"
    end = "$" if "-" in version else "[-+~.]"
    exact = re.sub(r"([.+])", r"\\\1", version)
    return f"/^{start}{exact}{end}/"


def redhat(url: str, version: str) -> Files:
    """dnf's file of repositories; packages are verified with the key, other RabbitMQ versions are hidden."""
    parts = {
        "erlang": ("erlang", "$basearch", "erlang"),
        "server": ("rabbitmq", "$basearch", f"rabbitmq-server-{version}*"),
        "server-noarch": ("rabbitmq", "noarch", f"rabbitmq-server-{version}*"),
    }
    sections = [
        f"[{NAME}-{part}]\nname=RabbitMQ ({part})\n"
        f"baseurl={url.rstrip('/')}/{folder}/el/{ENTERPRISE_RELEASE}/{architecture}\n"
        f"enabled=1\ngpgcheck=1\ngpgkey=file://{RPM_KEY}\npriority=10\nincludepkgs={packages}\n"
        for part, (folder, architecture, packages) in parts.items()
    ]
    return [{"path": RPM_SOURCES, "content": "\n".join(sections)}]
