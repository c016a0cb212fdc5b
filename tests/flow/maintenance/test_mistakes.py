"""Mistakes in the inventory that only a server can notice end the run with its error, and tasks go on.

TEST_MISTAKE_SEED chooses them. To be quick, one playbook tries those for RabbitMQ and Redis by their roles.
"""

from __future__ import annotations

import html
import json
import os
import random
import shlex
from collections import namedtuple

import pytest
import yaml

from tests.support import application
from tests.support.checkout import CLONE, ENVIRONMENT

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SERVICES = ("rabbitmq-server", "redis-server", "stack-worker-default", "stack-beat", "stack-flower")
RUNS_ON, RUNS_AGAIN = "goes on running", "runs again"
WORDS = ("many", "soon", "never")
WORKER = {"name": "default", "queues": ["default", "math"], "concurrency": 2}
ADD = application.CLIENT + "print(app.send_task('sample.tasks.add', (40, 2)).get(timeout=120))"
# Prints a checksum of all configuration, each service's process, and the result of a task.
LOOK = f"""\
find /etc/rabbitmq /etc/redis /etc/rabbitry /etc/systemd/system -type f | sort | xargs sha256sum | sha256sum
systemctl show --value -p MainPID {" ".join(SERVICES)} | xargs
cd {application.home()} && {shlex.join(application.command("python", "-c", ADD))}
"""
PLAYBOOK = """\
- import_playbook: validate.yml
- hosts: all
  become: true
  gather_facts: false
  tasks: [{include_tasks: mistake.yml, loop: "{{ mistakes }}", loop_control: {loop_var: mistake}}]
"""
TASKS = """\
- block:
    - include_role: {name: "rabbitry.stack.{{ mistake.role }}", rolespec_validate: false}
      vars:
        redis_settings: "{{ mistake.redis_settings | default({}) }}"
        rabbitmq_settings: "{{ mistake.rabbitmq_settings | default({}) }}"
        rabbitmq_policies: "{{ rabbitry_plan.rabbitmq.policies + mistake.stack_policies | default([]) }}"
  rescue:
    - command: sh -c '(cat; sh /srv/look) >> /srv/refusals'
      args: {stdin: "{{ ansible_failed_result | to_json }}"}
"""

# `said` are parts of the error, and `restarts` the services that may get a new process.
Mistake = namedtuple("Mistake", "role variables said restarts")


def misspelt(chance, word):
    at = chance.randrange(3, len(word))
    return f"{word[:at]}q{word[at:]}"


def unreadable(chance, role, keys):
    key = chance.choice(keys)
    key, value = chance.choice([(key, chance.choice(WORDS)), (misspelt(chance, key), 10)])
    return Mistake(role, {f"{role}_settings": {key: value}}, (RUNS_ON, f"`{key}` in `{role}_settings`"), ())


def fatal(role, key):
    """A setting that the server reads without complaint, and with which it then exits."""
    said = (RUNS_AGAIN, f"`{key}` in `{role}_settings`")
    return Mistake(role, {f"{role}_settings": {key: "/no/such"}}, said, (f"{role}-server",))


def policy(chance):
    key, value = chance.choice(["overflow", "dead-letter-strategy"]), chance.choice(WORDS)
    definition = {chance.choice([key, misspelt(chance, key)]): value}
    entry = {"name": "limits", "vhost": "app", "pattern": "^reports$", "definition": definition}
    return Mistake("rabbitmq", {"stack_policies": [entry]}, ("`limits`", value, "`stack_policies`"), ())


def option(chance):
    argument = chance.choice([misspelt(chance, "--task-events"), "--prefetch-multiplier=many"])
    said = (RUNS_AGAIN, "`stack-worker-default` in `stack_workers`")
    return Mistake("", {"stack_workers": [{**WORKER, "arguments": [argument]}]}, said, SERVICES[2:3])


def variable(chance, name):
    said = (RUNS_AGAIN, f"`{name}` in `stack_app_environment`")
    return Mistake("", {"stack_app_environment": {name: chance.choice(WORDS)}}, said, SERVICES[2:])


def check(mistake, error, before, after):
    """Compare what LOOK has printed `before` and `after` the `error` for a mistake."""
    print(mistake.variables, error, sep="\n", flush=True)
    assert [part for part in mistake.said if part not in " ".join(error.split())] == []
    assert "<<" not in html.unescape(error) and (after[0], after[2]) == (before[0], "42")
    processes = [*zip(SERVICES, before[1].split(), after[1].split(), strict=True)]
    assert [
        name for name, old, new in processes if new == "0" or (new != old and name not in mistake.restarts)
    ] == []


def try_by_roles(stack, mistakes):
    stack.host.write("/srv/look", LOOK)
    stack.host.write(f"{CLONE}/playbooks/mistakes.yml", PLAYBOOK)
    stack.host.write(f"{CLONE}/playbooks/mistake.yml", TASKS)
    before = stack.host.run(": > /srv/refusals; sh /srv/look", seconds=180).out.splitlines()
    given = json.dumps({"mistakes": [{"role": one.role, **one.variables} for one in mistakes]})
    play = [".venv/bin/ansible-playbook", "playbooks/mistakes.yml", "-e", given]
    stack.host.run(play, cwd=CLONE, env=ENVIRONMENT, seconds=120 * (len(mistakes) + 1))
    lines = stack.host.read("/srv/refusals").splitlines()
    for mistake, at in zip(mistakes, range(0, len(lines), 4), strict=True):
        error, *after = lines[at : at + 4]
        check(mistake, error, before, after)
        before = after


def up(stack, variables):
    stack.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(variables))
    return stack.inv("up", seconds=600, check=False)


def test_30_drawn_mistakes_leave_tasks_flowing(running):
    chance = random.Random(int(os.environ.get("TEST_MISTAKE_SEED", "1")))
    of_redis = ["maxclients", "timeout", "loglevel", "lazyfree-lazy-expire", "tcp-backlog", "activedefrag"]
    of_rabbitmq = ["heartbeat", "channel_max", "frame_max", "max_message_size"]
    of_servers = [
        *(unreadable(chance, "redis", of_redis) for _ in range(13)),
        *(unreadable(chance, "rabbitmq", of_rabbitmq) for _ in range(7)),
        *(policy(chance) for _ in range(5)),
        fatal("redis", chance.choice(["unixsocket", "logfile"])),
        fatal("rabbitmq", "log.file"),
    ]
    chance.shuffle(of_servers)
    try_by_roles(running, of_servers)

    def look():
        return running.host.run("sh /srv/look", seconds=180).out.splitlines()

    first, twice = look(), option(chance)
    name = chance.choice(["FLOWER_MAX_TASKS", "CELERY_BEAT_MAX_INTERVAL"])
    for mistake in (
        twice,
        twice,
        variable(chance, "CELERY_WORKER_PREFETCH_MULTIPLIER"),
        variable(chance, name),
    ):
        before, done = look(), up(running, mistake.variables)
        assert done.rc == 1
        check(mistake, done.text, before, look())

    assert up(running, {}).rc == 0
    check(Mistake("", {}, (), SERVICES[2:]), "", first, look())
    assert running.host.run("find /var/lib/rabbitry -name '*.earlier'").out == ""
