"""A queue that the code does not name is the project's only if its processes send its tasks there."""

import os
import subprocess
import sys
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import dev_loader

PROGRAM = """
from celery import Celery
from in_application import dev_loader
app = Celery("shop", broker="memory://")
@app.task
def mail(): pass
mail.apply_async(queue="by-another-terminal")
dev_loader.connect()
for _ in range(3):
    mail.apply_async(queue="tenant-7")
mail.chunks([()], 1).apply_async(queue="chunks")
app.send_task("billing.invoice", queue="invoices")
app.send_task("celery.chord_unlock", queue="invoices")
print(*sorted(dev_loader.own_queues(app)))
"""


def test_only_what_its_own_processes_send_of_its_own_tasks_counts(tmp_path):
    (tmp_path / "in_application").symlink_to(Path(dev_loader.__file__).parent)
    variables = {**os.environ, "RABBITRY_DEV": str(tmp_path)}
    printed = subprocess.check_output(
        [sys.executable, "-Bc", PROGRAM], cwd=tmp_path, env=variables, text=True
    )
    assert printed.split() == ["chunks", "tenant-7"]
    assert (tmp_path / dev_loader.SENT).read_text().count("tenant-7") == 1
