"""Makes the manual's two pictures from a real stack in a test host; it takes Docker and 5 minutes."""

from __future__ import annotations

import io
import re

from rich.console import Console
from rich.terminal_theme import DIMMED_MONOKAI
from rich.text import Text

from tests.support import application
from tests.support.checkout import CLONE, ENVIRONMENT, Checkout
from tests.support.hosts import Host
from tests.support.program import start
from tests.support.repository import ROOT
from tests.support.wait import pause

FOLDER = ROOT / "docs" / "pictures"
SOURCE, MAIL_SERVER = "/srv/shop", "/srv/mail_server.py"
PICTURED = ROOT / "tests/support/pictured"
VARIABLES = "~/.local/share/rabbitry/inventory/group_vars/local.yml"
COMMIT = "git add -A && git -c user.name=ann -c user.email=ann@example.org commit -q -m Shop"
COLUMNS, MINUTE = 90, 60
CELERYS_FRAMES = re.compile(r"(?m)(?:^    File .*/site-packages/celery/.*\n(?:      .*\n)*)+")
ERASE_LINE = "\x1b[2K"
USER = "ann"
OF_USER = {**ENVIRONMENT, "HOME": f"/home/{USER}", "UV_SYSTEM_CERTS": "1"}


def install_for_user(checkout: Checkout) -> None:
    """Make an ordinary user who may use sudo, and install the command where that user can run it."""
    checkout.inv("version", seconds=5 * MINUTE)
    places = {"UV_SYSTEM_CERTS": "1", "UV_TOOL_BIN_DIR": "/usr/local/bin", "UV_TOOL_DIR": "/opt/tools"}
    host = checkout.host
    host.run(".venv/bin/uv tool install -q .", cwd=CLONE, env=places, seconds=5 * MINUTE)
    host.run("apt-get update -qq && apt-get install -y -qq sudo", seconds=5 * MINUTE)
    host.run(["useradd", "--create-home", USER])
    host.write(f"/etc/sudoers.d/{USER}", f"{USER} ALL=(ALL) NOPASSWD: ALL\n", mode="0440")


def open_shop(host: Host) -> None:
    """Set the project up."""
    host.copy_in(ROOT / "tests/flow/watch/shop", SOURCE)
    host.write(f"{SOURCE}/shop.py", (PICTURED / "shop.py").read_text())
    host.write(f"{SOURCE}/requirements.txt", "celery[redis]\n")
    host.write(MAIL_SERVER, (PICTURED / "mail_server.py").read_text())
    steps = ("git init -q -b main", "rabbitry init", f"echo 'stack_watch: true' >>{VARIABLES}", COMMIT)
    host.run(["chown", "-R", f"{USER}:", SOURCE])
    host.run(" && ".join([*steps, "rabbitry up"]), user=USER, cwd=SOURCE, env=OF_USER, seconds=10 * MINUTE)


def let_customers_in(host: Host) -> None:
    """Let customers send tasks."""
    for name, file in (("mail", MAIL_SERVER), ("customers", f"{SOURCE}/customers.py")):
        command = application.command("python", file, app="shop")
        start(host, name, application.account("shop"), f"/srv/{name}.out", command)
    pause(MINUTE, "the first release works")


def screen(host: Host, command: str, code: int, user: str = USER, folder: str = SOURCE) -> str:
    """What stays on a terminal after a command that ends with `code`, below the line that was typed."""
    typed = ["script", "--quiet", "--return", "--command", f"stty cols {COLUMNS}; {command}", "/dev/null"]
    terminal = {**(OF_USER if user == USER else ENVIRONMENT), "TERM": "xterm"}
    result = host.run(typed, user=user, cwd=folder, env=terminal, check=False, seconds=5 * MINUTE)
    assert result.rc == code and "site-packages/ansible_collections" not in result.out, result.out
    lines = [f"$ {command}"]
    for line in result.out.replace("\r", "").split("\n"):
        # The moving line of the progress ends by going one line up and erasing that.
        if "\x1b[1A" in line:
            lines.pop()
        lines.append(line.rpartition(ERASE_LINE)[2])
    return "\n".join(lines).strip()


def rolled_back(host: Host) -> str:
    """`deploy` of a commit with a wrong key in one task; `…` stands for Celery's frames in the traceback."""
    host.run(
        f"""sed -i 's/RATES\\["EUR"]/RATES["eur"]/' shop.py && {COMMIT}""", user=USER, cwd=SOURCE, env=OF_USER
    )
    return CELERYS_FRAMES.sub("    …\n", screen(host, "rabbitry deploy", 1))


def draw(name: str, text: str) -> None:
    """Write a terminal's text as an SVG."""
    shown = Text.from_ansi(text)
    # A long path is not broken.
    console = Console(record=True, width=max(COLUMNS, *map(len, shown.plain.split("\n"))), file=io.StringIO())
    console.print(shown)
    picture = console.export_svg(title="", theme=DIMMED_MONOKAI, unique_id="terminal")
    # Without the fonts that it would fetch from elsewhere.
    picture = picture[: picture.index("@font-face")] + picture[picture.index(".terminal-matrix") :]
    (FOLDER / f"{name}.svg").write_text(picture, encoding="utf-8")


def main() -> None:
    with Checkout.fresh("pictures") as checkout:
        checkout.inv("up", seconds=10 * MINUTE)
        draw("smoke", screen(checkout.host, "./inv smoke", 0, "root", CLONE))
        checkout.inv("destroy", "--yes", seconds=5 * MINUTE)
        install_for_user(checkout)
        open_shop(checkout.host)
        let_customers_in(checkout.host)
        draw("deploy", rolled_back(checkout.host))


if __name__ == "__main__":
    main()
