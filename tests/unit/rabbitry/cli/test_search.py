"""Only the search of the manual needs SQLite."""

import subprocess
import sys


def test_a_python_without_sqlite_prints_a_page():
    program = (
        "import sys; sys.modules['_sqlite3'] = None; from rabbitry.cli import reading; "
        "reading.print_page(['help', 'backup.md'], [])"
    )
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert "rabbitry backup" in done.stdout.replace("./inv", "rabbitry"), done.stderr
