"""Finds the release of Debian, Ubuntu, RHEL or Fedora that a derived system such as Linux Mint is made of."""

from __future__ import annotations

from ..module_utils.host.machine import System
from ..module_utils.version import numbers

# The name of a system in the table of supported releases, by the ID in its os-release.
SYSTEMS = {
    "debian": "Debian",
    "ubuntu": "Ubuntu",
    **dict.fromkeys(("rhel", "centos", "rocky", "almalinux", "ol"), "RHEL"),
    "fedora": "Fedora",
    "macos": "macOS",
}
# Releases by codename. Debian testing has only its codename in os-release.
DEBIAN = {"stretch": "9", "buster": "10", "bullseye": "11", "bookworm": "12", "trixie": "13", "forky": "14"}
UBUNTU = {
    "xenial": "16.04",
    "bionic": "18.04",
    "focal": "20.04",
    "jammy": "22.04",
    "noble": "24.04",
    "oracular": "24.10",
    "plucky": "25.04",
    "questing": "25.10",
    "resolute": "26.04",
}
# The release of RHEL whose packages a release of Amazon Linux takes.
AMAZON = {"2": "7", "2023": "9"}
# Systems made of Fedora have its numbers, and some name RHEL in ID_LIKE too. Others count by years.
FEDORA = range(30, 100)


def base_distribution(system: System) -> System:
    """Map a derived distribution such as Linux Mint to its base: return the probed `system` with the id,
    version and codename of the Debian, Ubuntu, RHEL or Fedora release that it is built on.

    The version is "" when the base release is unknown. A system without a known base stays as it is.
    """
    like, identity = system["like"], system["id"]
    if identity == "debian":
        return {**system, "version": system["version"] or DEBIAN.get(system["codename"], "")}
    if identity in SYSTEMS:
        return system.copy()
    codename = system.get("base_codename") or system["codename"]
    # LMDE names Ubuntu in ID_LIKE in some releases, although it is made of Debian.
    if "ubuntu" in like and codename not in DEBIAN:
        return {**system, "id": "ubuntu", "version": UBUNTU.get(codename, ""), "codename": codename}
    if {"debian", "ubuntu"} & {*like}:
        return _debian(system, codename)
    if identity == "amzn":
        return {**system, "id": "rhel", "version": AMAZON.get(system["version"], "")}
    major = (*numbers(system["version"]), 0)[0]
    if "fedora" in like and major in FEDORA:
        return {**system, "id": "fedora"}
    if {"rhel", "centos"} & {*like}:
        return {**system, "id": "rhel", "version": system["version"] if major < FEDORA.start else ""}
    return {**system, "id": "fedora", "version": ""} if "fedora" in like else system.copy()


def _debian(system: System, codename: str) -> System:
    """Return `system` as the Debian release that it is based on, found by its codename or else by
    /etc/debian_version (`12.5` or `forky/sid`).
    """
    release = system.get("debian_version", "").replace("/", ".").partition(".")[0]
    if codename not in DEBIAN:
        codename = next((name for name, number in DEBIAN.items() if release in (name, number)), codename)
    version = DEBIAN.get(codename, release if release.isdigit() else "")
    return {**system, "id": "debian", "version": version, "codename": codename}
