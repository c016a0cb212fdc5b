"""Puts a script in the place of each of the system's programs, which records the call and then makes it.

Root runs this once. A record is the process that has made the call, the number of words, and the words, each
ended by a zero byte. tests/macos/started.py reads the records.
"""

import re
import shlex
import sys
from pathlib import Path

REAL = Path("/usr/local/libexec/standins/real")
# Interpreters, the stand-ins, Docker's mount, and the linker's tools, which Python itself needs on Linux.
LEFT = re.compile(r"(ba)?sh|python[\d.]*|perl[\d.]*|launchctl|sysctl|docker-init|ld\.so|ldconfig")
# A shell that runs a script has the script's name. Other shells pass a call on for their parent.
SCRIPT = """\
#!{real}/dash
record() {{
  local parent=$PPID starter rest
  while {{ read -r starter </proc/$parent/comm; }} && [ "${{starter#ba}}" = sh ]; do
    read -r rest rest rest parent rest </proc/$parent/stat || break
    starter=
  done
  printf '%s\\0' "$starter" $# "$@" >>{records}/$$
}}
[ ! -O {records} ] || record {name} "$@" 2>/dev/null
exec {real}/{name} "$@"
"""


def main(records: str) -> None:
    found = (path for folder in ("/usr/bin", "/usr/sbin") for path in Path(folder).iterdir())
    programs = [path for path in found if path.is_file() and not LEFT.fullmatch(path.name)]
    REAL.mkdir()
    for path in programs:
        (REAL / path.name).hardlink_to(path.resolve())
    for path in programs:
        path.unlink()
        path.write_text(SCRIPT.format(real=REAL, records=records, name=shlex.quote(path.name)))
        path.chmod(0o755)


if __name__ == "__main__":
    main(sys.argv[1])
