"""The stack's own keys in Redis. Applications import this file as `rabbitry_keys`: no import of ours."""

import os
import zlib

PREFIX = "rabbitry:"
# Beat's schedule, and its last ticks.
SCHEDULE, TICKS = "rabbitry:schedule", "rabbitry:ticks"
# The beginning of the keys in docs/contributing/outcomes.md.
OUTCOMES = "rabbitry:outcomes:"
# `call`, each followed by an identifier: a task's record, the right to answer a request, and the answer.
CALL, TICKET, ANSWER = "rabbitry:call:", "rabbitry:ticket:", "rabbitry:answer:"
# The identifier of a called task ends so. Unlike a header, it stays when a task replaces itself.
CALL_MARK = "00ca11ed"
# Seconds for which Redis keeps the record of a called task.
CALL_KEPT = 24 * 3600
# The watchers' notes about their hosts.
HOSTS = "rabbitry:hosts"
# Written to see whether Redis takes writes: by compose/health/redis, by the commands, and by preflight.
HEALTHY, WRITTEN, CHECK = "rabbitry:healthy", "rabbitry:written", "rabbitry:check:"
# Where `restore` unpacks an entry of redbeat.
RESTORING = "rabbitry:restoring"


def of_project(key: str, records: str) -> str:
    """Return the name that a key has for one project on found servers, whose database others may share.

    `records` is that project's folder of records; with "", as in a stack, each key keeps its name.
    """
    if not (records and key.startswith((OUTCOMES, SCHEDULE, TICKET))):
        return key
    return f"{PREFIX}{zlib.crc32(os.fsencode(records)):08x}:{key[len(PREFIX) :]}"
