"""`rabbitry dev` as the first and only command, by a user with a sudo password on a fresh host."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.flow.team.laptop import OWN_COMMANDS, READY, TUTORIAL, Laptop, with_rabbitry
from tests.support.terminal import Shell
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long, pytest.mark.steps]

ADD = "from tasks import add; print(add.delay(2, 3).get(timeout=60))"
PAGE = "import urllib.request as u; print(u.urlopen('http://127.0.0.1:8000/').read().decode())"
LOGS = "ls ~/.local/share/rabbitry/.state/local/log"


@pytest.fixture(scope="module")
def laptop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Laptop]:
    with with_rabbitry("as-it-is", tmp_path_factory.mktemp("tool"), "sudo") as laptop:
        laptop.host.run(["chmod", "700", "/home/dev"])
        laptop.enter("shop", TUTORIAL)
        laptop.type("uv venv -q && uv pip install -q -r requirements.txt")
        yield laptop


class TestFirstCommand:
    def test_nothing_is_installed_or_written_without_an_answer(self, laptop: Laptop) -> None:
        said = laptop.type("rabbitry dev </dev/null", check=False)
        assert "RabbitMQ and Redis will be installed" in said and "hint: rabbitry dev --yes" in said
        assert not laptop.host.exists("/home/dev/shop/.rabbitry")

    def test_yes_installs_the_servers_and_leaves_the_default_logins_off(self, laptop: Laptop) -> None:
        packages = laptop.type("uv pip freeze")
        laptop.first.type("sudo -v")
        said = laptop.start("--yes </dev/null")
        assert "worker: celery -q -A tasks worker" in said and "# >>> for tasks.py" in said
        assert "needs the default logins, which are off" in said and "rabbitry dev --default-logins" in said
        assert laptop.type("uv pip freeze") == packages
        assert "stack-" not in laptop.host.run("systemctl list-unit-files; getent passwd").out
        assert not laptop.host.run(
            "getent passwd celery shop; ls /opt/rabbitry/shop/releases", check=False
        ).out

    def test_tasks_have_the_dotenv_file_and_not_its_example(self, laptop: Laptop) -> None:
        assert laptop.type("rabbitry call tasks.greet") == "hello you"

    def test_the_line_for_the_other_terminal_works(self, laptop: Laptop) -> None:
        assert laptop.type(f'(eval "$(rabbitry env)"; .venv/bin/python -c "{ADD}")') == "5"

    def test_a_refused_login_is_named_with_the_way_out(self, laptop: Laptop) -> None:
        said = laptop.type("rabbitry call tasks.visit 2>&1 | tail -n 6", check=False)
        assert "`stack_default_logins` is off" in said and "--default-logins" in said
        laptop.dev.shows("`stack_default_logins` is off")
        explained = laptop.type(".venv/bin/python send.py 2>&1 | rabbitry explain")
        assert "hint: rabbitry up --default-logins" in explained

    def test_the_daily_commands_call_nothing_missing(self, laptop: Laptop) -> None:
        assert "often" in laptop.type("rabbitry schedule")
        status = laptop.type("rabbitry status")
        assert "no findings" in status and ", 1 failed" in status and "`dev` runs its workers" in status
        assert "default logins" not in status
        assert "tasks.visit" in laptop.type("rabbitry tasks --failed | head -n 3")
        assert "tasks.dead" not in laptop.type("rabbitry tasks tasks.greet", check=False)
        assert "no problem found" in laptop.type("rabbitry doctor")
        laptop.type("rabbitry logs --lines 2")
        assert "needs a release" in laptop.type("rabbitry deploy", check=False)

    def test_the_tutorials_work_with_the_default_logins(self, laptop: Laptop) -> None:
        said = laptop.start("--default-logins")
        assert "every\naccount of this machine" in said and "another terminal" not in said
        assert laptop.python(ADD) == "5"
        laptop.dev.shows(r"Sending due task often", r"tasks\.add\[.*succeeded in .*: 42")
        twice = "from tasks import once; [once.apply_async([1], countdown=600) for _ in 'ab']"
        assert "AlreadyQueued" in laptop.python(twice)
        assert (
            laptop.type(".venv/bin/python -W ignore send.py && .venv/bin/python -W ignore receive.py")
            == "Hello World!"
        )
        assert laptop.type("rabbitry call tasks.visit") == "1"
        # Beat may have sent a last task to the project's former virtual host, which is a finding.
        laptop.host.run("rabbitmqctl -q -p shop purge_queue celery")
        assert "default logins are on" in laptop.type("rabbitry status")
        assert '"default_logins": true' in laptop.type("rabbitry status --json")

    @pytest.mark.parametrize("command", ["CONFIG SET dir /tmp", "SHUTDOWN", "ACL LIST", "REPLICAOF NO ONE"])
    def test_the_default_login_of_redis_is_no_administrator(self, laptop: Laptop, command: str) -> None:
        assert "NOPERM" in laptop.type(f"redis-cli {command}")

    def test_guest_has_no_other_virtual_host_and_no_management(self, laptop: Laptop) -> None:
        other = "import pika; pika.BlockingConnection(pika.ConnectionParameters('127.0.0.1', 5672, 'shop'))"
        assert "NOT_ALLOWED" in laptop.python(other)
        assert "guest\t[]" in laptop.host.run(["rabbitmqctl", "list_users"]).out

    def test_call_says_that_it_runs_the_code_from_before_a_save(self, laptop: Laptop) -> None:
        laptop.type("cp tasks.py tasks.good && echo 'def (' >>tasks.py")
        laptop.dev.shows("syntax error")
        assert "still runs the code from before" in laptop.type("rabbitry call tasks.add 1 2")

    def test_a_failed_import_is_shown_once_and_call_does_not_wait(self, laptop: Laptop) -> None:
        laptop.type("{ cat tasks.good; echo 'raise OSError(\"no tea\")'; } >tasks.py")
        shown = laptop.dev.shows("the next save starts it again")
        said = laptop.type("rabbitry call tasks.add 1 2", check=False)
        assert "`dev` runs no worker of `shop`" in said and "no tea" in said
        laptop.type("mv tasks.good tasks.py")
        shown += laptop.dev.shows(READY)
        assert shown.count("OSError: no tea") == 1
        assert laptop.type("rabbitry call tasks.add 1 2") == "3"
        laptop.stop()

    def test_a_later_start_needs_no_sudo_and_no_ansible(self, laptop: Laptop) -> None:
        logs = laptop.type(LOGS)
        laptop.first.type("sudo -k")
        assert "password" not in laptop.start()
        assert laptop.python(ADD) == "5" and laptop.type(LOGS) == logs

    def test_a_second_project_on_the_same_address_gets_its_own_and_is_told(self, laptop: Laptop) -> None:
        with Shell.of(laptop.host, "dev") as first, Shell.of(laptop.host, "dev") as second:
            blog = Laptop(laptop.host, first, second)
            first.type("export UV_SYSTEM_CERTS=1")
            blog.enter("blog", OWN_COMMANDS)
            said = blog.start()
            assert "is used by the project `shop`" in said and 'eval "$(rabbitry env)"' in said
            assert "worker: python manage.py celery worker -c 1\n" in said and "# >>> Procfile" in said
            assert "not run: gunicorn blog.wsgi" in said
            assert blog.type("rabbitry call starter") == "manage.py"
            wait_until(
                lambda: blog.host.run(["python3", "-c", PAGE]).out.strip() == "the blog", 60, "its page"
            )
            blog.stop()
        assert laptop.python(ADD) == "5"
        laptop.stop()

    def test_turning_the_default_logins_off_loses_no_data(self, laptop: Laptop) -> None:
        laptop.type(".venv/bin/python send.py && rabbitry up --no-default-logins")
        assert "NOAUTH" in laptop.type("redis-cli GET visits")
        assert "guest" not in laptop.host.run(["rabbitmqctl", "list_users"]).out
        laptop.type("rabbitry up --servers-only --default-logins")
        assert laptop.type("redis-cli GET visits | cat") == "1"
        assert laptop.type(".venv/bin/python -W ignore receive.py") == "Hello World!"
        assert "0 changes" in laptop.type("rabbitry up --check")

    def test_call_reaches_a_worker_that_the_developer_has_started(self, laptop: Laptop) -> None:
        worker = laptop.first.begin(".venv/bin/celery -A tasks worker -l INFO -c 1")
        worker.shows(r"ready\.")
        assert laptop.type("rabbitry call tasks.add 4 5") == "9"
        laptop.type("kill -9 $(pidof -x celery)")
        worker.ends()

    def test_init_and_up_run_the_project_as_in_production_afterwards(self, laptop: Laptop) -> None:
        laptop.type("rabbitry init && rabbitry up")
        assert "stack-worker-shop" in laptop.host.run("systemctl list-units --state=running").out
        assert laptop.type("rabbitry call tasks.add 4 5") == "9"
        laptop.type("rabbitry smoke")
        laptop.type("rabbitry up --new-passwords")
        assert laptop.type("redis-cli GET visits | cat") == "1"

    def test_destroy_removes_a_project_with_only_the_servers(self, laptop: Laptop) -> None:
        laptop.enter("blog")
        laptop.type("rabbitry destroy --yes")
        laptop.enter("shop")
        assert "blog" not in laptop.type("rabbitry up --check")
        laptop.type("rabbitry destroy --all --yes")
        assert not laptop.host.run("command -v rabbitmqctl redis-server", check=False).out
