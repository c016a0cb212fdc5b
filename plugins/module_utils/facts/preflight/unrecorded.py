"""Recognises the services that Rabbitry has set up on a host whose ledgers have been deleted since."""

from __future__ import annotations

import socket
from collections.abc import Sequence
from pathlib import Path

from ...host import files
from ...host.layout import HERE
from ...messages.errors import HintedError
from ...records import ledger
from ...services import launchd, supervisor, supervisord
from .answer import ForeignServer
from .foreign_servers import table_of_servers
from .network import WRITTEN

HINT = "./inv up --full   # recreates them, and keeps all data and passwords"


def services(root: Path) -> list[str]:
    """The names of the services for which the host's supervisor has a file of Rabbitry."""
    kind = supervisor.detect()
    if kind == "launchd":
        labels = {path.stem for path in root.glob(f"{HERE.agents[1:]}/rabbitry.*.plist")}
        return sorted(label.removeprefix("rabbitry.") for label in labels - {launchd.ROTATION})
    if kind == "supervisord":
        return sorted(path.stem for path in root.glob(f"{supervisord.PROGRAMS[1:]}/*.conf"))
    units = root / "etc/systemd/system"
    own = {path.stem for path in units.glob("*.service") if _is_written(path)}
    packaged = {path.parent.name.removesuffix(".service.d") for path in units.glob("*/rabbitry.conf")}
    return sorted(name for name in own | packaged if not name.startswith("rabbitry-delay-"))


def without_any_ledger(root: Path = Path("/"), ledgers: Path = ledger.ROOT) -> list[str]:
    """Rabbitry's services on a host that is known to have no ledger; [] on any other host."""
    try:
        has_ledger = any(path.suffix == ".json" and path.name[:4] != "seal" for path in ledgers.iterdir())
    except FileNotFoundError:
        has_ledger = False
    except OSError:
        return []
    return [] if has_ledger else services(root)


def own_servers(root: Path, found: Sequence[ForeignServer]) -> list[ForeignServer]:
    """Those of the servers that no ledger lists whose configuration Rabbitry has written."""
    table = table_of_servers()
    return [
        server
        for server in found
        if any(
            _is_written(root / path) for key in ("files", "shipped") for path in table[server["title"]][key]
        )
    ]


def sentence(host: str, names: Sequence[str], ledgers: str) -> str:
    """The message about a host whose ledgers in the folder `ledgers` lack the services `names`."""
    return (
        f"Rabbitry has set up {', '.join(names)} on host {host}, but its records in `{ledgers}` are missing"
    )


def refuse() -> None:
    """Raise HintedError on a host with services and no ledger, where the ledgers cannot say what to do."""
    if names := without_any_ledger():
        raise HintedError(sentence(socket.gethostname(), names, str(ledger.ROOT)), HINT)


def _is_written(path: Path) -> bool:
    return path.is_file() and WRITTEN in files.text_or_empty(path).partition("\n")[0]
