"""A project and a team's folder that release 1.1.0 has set up, under today's command."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.support import ssh
from tests.support.released.tool import VENV, Tool, earlier, later
from tests.support.terminal import Shell

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

RELEASE, SECONDS = "1b5cec70", 900
NEIGHBOURS_DUMP = "/var/lib/redis/dump-gazette.rdb"
TASKS = (
    'from celery import Celery\n\napp = Celery("shop")\n\n\n@app.task\ndef price(net):\n    return net * 2\n'
)


@pytest.fixture(scope="module")
def user(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shell]:
    """The shell of a user whose project runs on the laptop, and by ~/infra on a server."""
    folder = tmp_path_factory.mktemp("wheels")
    with ssh.site("trixie", ["web1"], label="earlier", laptop=True) as site:
        laptop = site.controller
        Tool.by_root(laptop, earlier(folder, RELEASE))
        laptop.write("/srv/tasks.py", TASKS)
        laptop.write("/srv/prod.yml", ssh.everything(["web1"], "deploy", "prod"))
        with Shell.of(laptop, ssh.USER) as shell:
            for line in (
                f"export PATH={VENV}/bin:$PATH UV_SYSTEM_CERTS=1",
                "mkdir ~/shop && cd ~/shop && cp /srv/tasks.py . && echo celery >requirements.txt",
                "rabbitry init && rabbitry up",
                "mkdir ~/infra && cd ~/infra && rabbitry init && rabbitry new app prod --source ~/shop",
                "cp /srv/prod.yml inventory && rabbitry up --env prod",
            ):
                shell.type(line, seconds=SECONDS)
            for host in site.hosts:
                # That release took over each file in Redis's directory. Today's command must not.
                host.run(f"chown root: {NEIGHBOURS_DUMP} && chmod 644 {NEIGHBOURS_DUMP}")
            Tool.by_root(laptop, later(folder, "1.99.0"))
            yield shell


@pytest.mark.parametrize(("folder", "option", "factor"), [("shop", "", 3), ("infra", " --env prod", 4)])
def test_the_folder_works_as_before(user: Shell, folder: str, option: str, factor: int) -> None:
    files = "find ~/shop/.rabbitry ~/infra/inventory -type f | sort | xargs cksum"
    before = user.type(f"cd ~/{folder}; {files}").text
    user.type(f"rabbitry status{option}", seconds=SECONDS)
    user.type(f"rabbitry up{option}", seconds=SECONDS)
    user.type(
        f"sed -i 's/net \\* ./net * {factor}/' ~/shop/tasks.py && rabbitry deploy{option}", seconds=SECONDS
    )
    assert user.type(f"rabbitry call{option} tasks.price 100").text.split()[-1] == f"{factor}00"
    assert user.type(f"cd ~/{folder}; {files}").text == before


def test_a_forgotten_environment_is_named_with_the_folder_of_this_machines_stack(user: Shell) -> None:
    said = user.type("cd ~/infra && rabbitry status", check=False).text
    assert "hint: rabbitry status --env prod" in said and f"cd {ssh.HOME}/shop && rabbitry status" in said


def test_the_project_gets_servers_of_its_own_but_not_the_teams(user: Shell) -> None:
    user.type("cd ~/shop && rabbitry init --env prod --host deploy@web1")
    tracked = user.type("git init -q && git add . && git ls-files .rabbitry | cat").text
    assert "settings.yml" in tracked and "stack.json" not in tracked
    refused = user.type("rabbitry up --env prod", check=False, seconds=SECONDS)
    assert refused.rc == 1 and "has the stack `prod` of a team's folder" in refused.text
    assert user.type("rabbitry call tasks.price 100").text.split()[-1] == "300"
