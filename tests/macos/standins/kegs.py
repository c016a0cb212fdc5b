"""The kegs that the stand-in for Homebrew pours, with what their formulae write."""

from __future__ import annotations

import json
import plistlib
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

# brew lies in PREFIX/bin.
PREFIX = Path(sys.argv[0]).resolve().parent.parent
CELLAR, OPT = PREFIX / "Cellar", PREFIX / "opt"
ETC, VAR = PREFIX / "etc", PREFIX / "var"
LINKED = VAR / "homebrew/linked"
RELEASE = PREFIX / "Library/version"
# A link to the servers from conda-forge; without it the kegs are made of Debian's packages.
CONDA = Path("/usr/local/libexec/standins/servers")
SOURCE = CONDA.resolve() if CONDA.exists() else Path("/usr")
# Valkey takes the place of Redis where the servers have it.
REDIS = "valkey" if (SOURCE / "bin/valkey-server").exists() else "redis"
MINOR = f"3.{sys.version_info.minor}"
ERLANG, PYTHON = "erlang", f"python@{MINOR}"
NEEDS = {"rabbitmq": [ERLANG], "redis": [], ERLANG: [], PYTHON: [], "age": [], "libpq": []}
PACKAGES = {"rabbitmq": "rabbitmq-server", "redis": f"{REDIS}-server", ERLANG: "erlang"}
# Those that are made of Debian's packages in any case, and those that are not linked into the prefix.
OF_DEBIAN, KEG_ONLY = {"age": "age", "libpq": "libpq5"}, ("libpq",)
# The defaults of Homebrew's RabbitMQ, which is newer than the one at hand. rabbitmq.conf overrides them.
DENIED = "[{rabbit, [{permit_deprecated_features, #{transient_nonexcl_queues=>false, global_qos=>false}}]}]."
RABBITMQ_ENV = f"""CONFIG_FILE={ETC}/rabbitmq/rabbitmq
NODE_IP_ADDRESS=127.0.0.1
NODENAME=rabbit@localhost
RABBITMQ_LOG_BASE={VAR}/log/rabbitmq
PLUGINS_DIR="{OPT}/rabbitmq/plugins:{PREFIX}/share/rabbitmq/plugins"
"""
PLUGINS = "[rabbitmq_management,rabbitmq_stomp,rabbitmq_amqp1_0,rabbitmq_mqtt,rabbitmq_stream]."
REDIS_CONF = f"""bind 127.0.0.1 ::1
protected-mode yes
port 6379
daemonize no
pidfile {VAR}/run/redis.pid
dir {VAR}/db/redis/
"""


class Refusal(Exception):
    """What brew prints after `Error: `; it then ends with 1."""


def labels(name: str) -> list[str]:
    """The labels that this release of Homebrew knows for a formula, first the one that it writes."""
    legacy = f"homebrew.mxcl.{name}"
    return [legacy] if RELEASE.read_text().startswith("6.") else [f"sh.brew.{name}", legacy]


def version(name: str) -> str:
    """The upstream version of the package that the keg is made of."""
    if name == PYTHON:
        return sys.version.split()[0]
    if CONDA.exists() and name not in OF_DEBIAN:
        return next((SOURCE / "conda-meta").glob(f"{PACKAGES[name]}-[0-9]*.json")).name.split("-")[-2]
    package = "erlang-base" if name == ERLANG else (PACKAGES | OF_DEBIAN)[name]
    shown = subprocess.run(
        ["dpkg-query", "-W", "-f", "${Version}", package], capture_output=True, text=True, check=True
    ).stdout
    return shown.rpartition(":")[2].partition("-")[0].partition("+")[0]


def installed() -> list[str]:
    return sorted(path.name for path in CELLAR.iterdir()) if CELLAR.is_dir() else []


def keg_of(name: str) -> Path:
    """The newest keg of an installed formula, whether its link in opt is there or not."""
    return max((CELLAR / name).iterdir())


def pour(name: str, on_request: bool, revision: int = 0) -> None:
    for one in NEEDS[name]:
        if one not in installed():
            pour(one, False)
    keg = CELLAR / name / (version(name) + (f"_{revision}" if revision else ""))
    print(f"==> Pouring {name}--{keg.name}.arm64_sequoia.bottle.tar.gz")
    keg.mkdir(parents=True)
    KEGS[name](keg)
    needed = [{"full_name": one, "version": version(one)} for one in NEEDS[name]]
    receipt = {"time": int(time.time()), "installed_on_request": on_request, "runtime_dependencies": needed}
    (keg / "INSTALL_RECEIPT.json").write_text(json.dumps(receipt))
    relink(OPT / name, keg)
    if name not in KEG_ONLY:
        relink(LINKED / name, keg)
    for folder in () if name in KEG_ONLY else ("bin", "sbin"):
        for program in sorted((keg / folder).glob("*")):
            relink(PREFIX / folder / program.name, program)
    print(f"==> Summary\n{keg}: {sum(1 for _ in keg.rglob('*'))} files, 1MB")


def relink(path: Path, target: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def erlang(keg: Path) -> None:
    (keg / "bin").mkdir()
    for program in (SOURCE / "lib/erlang/bin").iterdir():
        (keg / "bin" / program.name).symlink_to(program)


def rabbitmq(keg: Path) -> None:
    home = SOURCE / "lib/rabbitmq"
    source = next(home.glob("lib/rabbitmq_server-*"), home)
    for part in ("plugins", "escript", "ebin"):
        if (source / part).exists():
            (keg / part).symlink_to(source / part)
    # Nothing around them sets a PATH: they find Erlang where their caller does.
    shutil.copytree(source / "sbin", keg / "sbin")
    for script in (keg / "sbin").iterdir():
        text = re.sub(r"(?m)^SYS_PREFIX=.*", f"SYS_PREFIX={PREFIX}", script.read_text())
        text = text.replace(
            'RABBITMQ_HOME="$(rmq_realpath "${RABBITMQ_SCRIPTS_DIR}/..")"', f"RABBITMQ_HOME={keg}"
        )
        script.write_text(text)
    for folder in (VAR / "lib/rabbitmq", ETC / "rabbitmq"):
        folder.mkdir(parents=True, exist_ok=True)
    once(ETC / "rabbitmq/rabbitmq-env.conf", RABBITMQ_ENV)
    once(ETC / "rabbitmq/enabled_plugins", PLUGINS)
    (keg / "defaults.config").write_text(f"{DENIED}\n")
    path = f"{PREFIX}/sbin:/usr/sbin:/usr/bin:/bin:{PREFIX}/bin"
    service(
        keg,
        ProgramArguments=[f"{OPT}/rabbitmq/sbin/rabbitmq-server"],
        EnvironmentVariables={
            "PATH": path,
            "CONF_ENV_FILE": f"{ETC}/rabbitmq/rabbitmq-env.conf",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": f"-config {OPT}/rabbitmq/defaults",
        },
        StandardOutPath=f"{VAR}/log/rabbitmq/std_out.log",
        StandardErrorPath=f"{VAR}/log/rabbitmq/std_error.log",
    )


def redis(keg: Path) -> None:
    (keg / "bin").mkdir()
    for name in ("redis-server", "redis-cli"):
        (keg / "bin" / name).symlink_to(SOURCE / "bin" / name.replace("redis", REDIS))
    for folder in (VAR / "db/redis", VAR / "log", VAR / "run", ETC):
        folder.mkdir(parents=True, exist_ok=True)
    once(ETC / "redis.conf", REDIS_CONF)
    once(ETC / "redis-sentinel.conf", "port 26379\n")
    service(
        keg,
        ProgramArguments=[f"{OPT}/redis/bin/redis-server", f"{ETC}/redis.conf"],
        WorkingDirectory=str(VAR),
        KeepAlive=True,
        StandardOutPath=f"{VAR}/log/redis.log",
        StandardErrorPath=f"{VAR}/log/redis.log",
    )


def python(keg: Path) -> None:
    """Debian's Python as a framework: the program is a copy, so that its real path is below Cellar."""
    home = keg / "Frameworks/Python.framework/Versions" / MINOR
    program = home / f"bin/python{MINOR}"
    program.parent.mkdir(parents=True)
    shutil.copy(f"/usr/bin/python{MINOR}", program)
    relink(home / f"lib/python{MINOR}", Path(f"/usr/lib/python{MINOR}"))
    for name in ("python3", program.name):
        relink(keg / "bin" / name, program)


def age(keg: Path) -> None:
    relink(keg / "bin/age", Path("/usr/local/libexec/standins/age"))


def libpq(keg: Path) -> None:
    relink(keg / "lib/libpq.dylib", next(Path("/usr/lib").glob("*/libpq.so.5")))
    (keg / "bin").mkdir()
    (keg / "bin/pg_config").write_text(f"#!/bin/sh\necho {OPT}/libpq/lib\n")
    (keg / "bin/pg_config").chmod(0o755)


KEGS = {"rabbitmq": rabbitmq, "redis": redis, ERLANG: erlang, PYTHON: python, "age": age, "libpq": libpq}


def once(path: Path, text: str) -> None:
    """A configuration file that is there stays; brew writes the new one beside it."""
    if path.exists():
        path = path.with_name(f"{path.name}.default")
    path.write_text(text)


def service(keg: Path, **more: Any) -> None:
    label = labels(keg.parent.name)[0]
    sessions = ["Aqua", "Background", "LoginWindow", "StandardIO", "System"]
    job = {"Label": label, "LimitLoadToSessionType": sessions, "RunAtLoad": True, **more}
    (keg / f"{label}.plist").write_bytes(plistlib.dumps(job))
