"""Finds the broker that a project has used so far, if that is not RabbitMQ."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath

from rabbitry.detect.deployment.process import Process, Stated
from rabbitry.detect.parsing.source_files import SourceFiles

RABBITMQ, REDIS = "RabbitMQ", "Redis"
# {broker: what names it in a URL, in the name of a variable, or in that of an image}
KINDS = {RABBITMQ: "amqp|rabbit|lavinmq", REDIS: "redis|valkey|sentinel://", "SQS": "sqs://"}
VARIABLE = re.compile(r"(?!\w*(MQTT|KAFKA))\w*BROKER(_UR[LI])?")
# Celery's setting and its value: the rest of the line, and the lines of a bracket that it opens.
SETTING = re.compile(r"""(?im)^[^#\n]*?\b(?:celery_)?broker(?:_url)?["'\]]*\s*[=:](.*[(\[]\n.*\n.*|.*)""")


def other(
    files: SourceFiles,
    loaded: Sequence[PurePosixPath],
    values: Mapping[str, Stated],
    processes: Sequence[Process],
) -> Stated | None:
    """The project's broker with the file that shows it; None for RabbitMQ, and if no file tells.

    `loaded` are the Python files imported at its start, `values` its environment variables, and `processes`
    those that are deployed with its worker.
    """

    def witnesses() -> Iterator[Stated]:
        yield from (stated for name, stated in values.items() if VARIABLE.fullmatch(name))
        for name in loaded:
            text = files.decoded(name)
            for found in SETTING.finditer(text):
                yield Stated(
                    re.split(r",\s*\w*backend\w*\s*=", found[1])[0],
                    name,
                    text.count("\n", 0, found.start(1)) + 1,
                )
        images = [process.image for process in processes if process.image]
        # Beside RabbitMQ, Redis has the results.
        yield from sorted(images, key=lambda image: not re.search(KINDS[RABBITMQ], image.text))

    found = (
        replace(said, text=kind)
        for said in witnesses()
        for kind, pattern in KINDS.items()
        if re.search(pattern, said.text, re.I)
    )
    first = next(found, None)
    return first if first and first.text != RABBITMQ else None
