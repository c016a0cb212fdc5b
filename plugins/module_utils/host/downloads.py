"""The proxy, package index and certificates with which this machine downloads.

sudo drops the user's variables, and root does not read the user's files. So the controller sends them with a
module's arguments, and not on a command line, since an address may have a password. Only downloads get them.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from . import programs

PIP_OPTIONS = {
    "index-url": "PIP_INDEX_URL",
    "cert": "PIP_CERT",
    "proxy": "PIP_PROXY",
    "trusted-host": "PIP_TRUSTED_HOST",
}
VARIABLE = re.compile(
    rf"(?i:(https?|all|no)_proxy)|SSL_(CERT_FILE|CERT_DIR|CLIENT_CERT)|{'|'.join(PIP_OPTIONS.values())}"
    r"|UV_((DEFAULT_|EXTRA_)?INDEX\w*|INSECURE_HOST|PYTHON_INSTALL_MIRROR|PYTHON_DOWNLOADS_JSON_URL)"
)
INDEXES = ("UV_DEFAULT_INDEX", "UV_INDEX_URL", "PIP_INDEX_URL")
SYSTEM_CERTIFICATES = Path("/etc/ssl/certs")
# For each run of uv in a project or on a host: it downloads no Python unasked, and prints plain text.
FOR_UV = {"UV_PYTHON_DOWNLOADS": "never", "UV_NO_PROGRESS": "1", "UV_SYSTEM_CERTS": "1", "NO_COLOR": "1"}
# What pip and uv print when no server answers.
NO_NETWORK = re.compile(
    r"dns error|failure in name resolution|Name or service not known|nodename nor servname"
    r"|Network is unreachable|No route to host|Connection (refused|timed out)"
    r"|ConnectTimeout|operation timed out|ProxyError|tunnel error"
)
PROXY_HINT = "stack_proxy: http://proxy.example.org:3128   # or name another index in stack_app_index"


def environment() -> dict[str, str]:
    """The environment variables for a program that downloads."""
    return programs.environment() | programs.download_variables


def of_this_account() -> dict[str, str]:
    """This account's variables for downloads, and as variables what its files say to pip and uv."""
    exported = {
        name: os.environ[name] for name in os.environ if VARIABLE.fullmatch(name) and os.environ[name]
    }
    return _overridden(_overridden(_pip_configuration(), _uv_configuration()), exported)


def through_proxy(proxy: str, direct: str) -> dict[str, str]:
    """The variables that send downloads through `proxy`, except those from the hosts `direct`."""
    variables = {"http_proxy": proxy, "https_proxy": proxy}
    variables["no_proxy"] = ",".join(["localhost", "127.0.0.1", *direct.replace(",", " ").split()])
    return variables | {name.upper(): value for name, value in variables.items()} | {"PIP_PROXY": ""}


def for_python_packages() -> dict[str, str]:
    """The environment variables with which pip and uv download alike; neither reads the other's settings."""
    variables = _overridden(programs.environment() | of_this_account(), programs.download_variables)
    if index := next(filter(None, map(variables.get, INDEXES)), ""):
        # For uv an index may have a name, as in `company=https://…`.
        variables |= {"UV_DEFAULT_INDEX": index, "PIP_INDEX_URL": re.sub(r"^[\w.-]+=", "", index)}
    if proxy := variables.get("PIP_PROXY"):
        variables |= dict.fromkeys(("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"), proxy)
    if hosts := variables.get("PIP_TRUSTED_HOST"):
        variables.setdefault("UV_INSECURE_HOST", hosts)
    if certificates := variables.get("PIP_CERT"):
        variables.setdefault("SSL_CERT_DIR" if Path(certificates).is_dir() else "SSL_CERT_FILE", certificates)
        if SYSTEM_CERTIFICATES.is_dir():  # uv also downloads from other servers than the index
            variables.setdefault("SSL_CERT_DIR", str(SYSTEM_CERTIFICATES))
    return variables


def unreachable(what: str, variables: Mapping[str, str]) -> str:
    """Say that a download with these variables has not reached `what`, without a password."""
    proxy = next(filter(None, map(variables.get, ("https_proxy", "HTTPS_PROXY", "http_proxy"))), "")
    if proxy:
        return f"{what} cannot be reached through the proxy `{proxy.rpartition('@')[2].rpartition('://')[2]}`"
    return f"{what} cannot be reached over the network"


def _overridden(weaker: Mapping[str, str], stronger: Mapping[str, str]) -> dict[str, str]:
    """Merge variables; an index of `stronger` wins, whichever variable names it."""
    replaced = INDEXES if stronger.keys() & set(INDEXES) else ()
    return {**{name: value for name, value in weaker.items() if name not in replaced}, **stronger}


def _configuration_folders() -> list[Path]:
    """The system's folders, and last the user's."""
    system = (os.environ.get("XDG_CONFIG_DIRS") or "/etc/xdg").split(os.pathsep)
    return [*map(Path, system), Path(os.environ.get("XDG_CONFIG_HOME") or _at_home("~/.config"))]


def _at_home(path: str) -> str:
    return os.path.expanduser(path)  # noqa: PTH111 - pathlib raises for an account without a home


def _pip_configuration() -> dict[str, str]:
    """Read pip's files in pip's order. One that pip would refuse counts as far as it can be read."""
    import configparser

    named = os.environ.get("PIP_CONFIG_FILE", "")
    if named == os.devnull:
        return {}
    *system, user = (f"{folder}/pip/pip.conf" for folder in _configuration_folders())
    of_mac = "/Library/Application Support/pip/pip.conf"
    own = [named] if Path(named).is_file() else ["~/.pip/pip.conf", user, f"~{of_mac}"]
    parser = configparser.RawConfigParser(strict=False)
    for path in (*system, "/etc/pip.conf", of_mac, *own):
        with suppress(OSError, configparser.Error):
            parser.read_string(Path(_at_home(path)).read_text("utf-8-sig", "replace"))
    options = {
        name.replace("_", "-").removeprefix("--"): " ".join(value.split())
        for section in filter(parser.has_section, ("global", "install"))
        for name, value in parser.items(section)
    }
    return {variable: _at_home(options[name]) for name, variable in PIP_OPTIONS.items() if options.get(name)}


def _uv_configuration() -> dict[str, str]:
    """The default index of uv's files."""
    import tomllib  # novermin - no older Python gets as far as a download

    named = os.environ.get("UV_CONFIG_FILE")
    usual = [folder / "uv/uv.toml" for folder in (*reversed(_configuration_folders()), Path("/etc"))]
    for path in [Path(named)] if named else usual:
        with suppress(OSError, ValueError, KeyError, AttributeError):
            settings = tomllib.loads(path.read_text("utf-8-sig"))
            for index in settings.get("index", ()):
                if index.get("default"):
                    return {"UV_DEFAULT_INDEX": "=".join(filter(None, [index.get("name"), index["url"]]))}
            if url := settings.get("pip", {}).get("index-url") or settings.get("index-url"):
                return {"UV_DEFAULT_INDEX": url}
    return {}
