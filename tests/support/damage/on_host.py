"""Runs on a test host as root: prints the state of the stack's paths, or damages them.

`survey TOP…` prints {path: [kind, owner, mode, size]} of what has a name of the stack or of its servers, of
all below that, and of the folders above. `damage JSON` carries out a list of [what, path, value].
"""

import grp
import json
import os
import pwd
import re
import shutil
import stat
import subprocess
import sys
from pathlib import Path

NAMES = re.compile(r"^(rabbit|redis|erl$|erlang|erlc$|erl_|epmd|escript$|stack-|sh\.brew\.)")
# The package manager's and systemd's own records, and what only people read.
SKIPPED = re.compile(
    r"/(share|dpkg|var/homebrew|apt/lists|cache|rc.\.d|lib/systemd/deb-.*|[\w-]+\.target\.wants|python3.*)$|^/run/systemd$"
)


def state(path):
    status = os.lstat(path)
    owner = f"{pwd.getpwuid(status.st_uid).pw_name}:{grp.getgrgid(status.st_gid).gr_name}"
    return [stat.filemode(status.st_mode)[0], owner, f"{stat.S_IMODE(status.st_mode):04o}", status.st_size]


def below(folder, is_inside):
    for entry in os.scandir(folder):
        is_named = is_inside or bool(NAMES.search(entry.name))
        if is_named:
            yield entry.path
        if entry.is_dir(follow_symlinks=False) and (is_inside or not SKIPPED.search(entry.path)):
            yield from below(entry.path, is_named)


def survey(tops):
    paths = {path for top in tops if Path(top).is_dir() for path in below(top, False)}
    found = {}
    for path in paths | {str(above) for one in paths for above in Path(one).parents[:-1]}:
        try:
            found[path] = state(path)
        except FileNotFoundError:
            continue
    return found


def damage(what, name, value):
    path = Path(name)
    if what == "delete":
        subprocess.run(["rm", "-rf", name], check=False)
    elif what == "empty" and path.is_dir():
        subprocess.run(["rm", "-rf", *path.iterdir()], check=False)
    elif what == "empty":
        # A running program cannot be written to.
        shutil.copy2(path, f"{name}.new")
        os.truncate(f"{name}.new", 0)
        os.chown(f"{name}.new", path.stat().st_uid, path.stat().st_gid)
        Path(f"{name}.new").replace(path)
    else:
        subprocess.run([*what.split(), value, name], check=False)


if __name__ == "__main__" and sys.argv[1] == "survey":
    print(json.dumps(survey(sys.argv[2:])))
elif __name__ == "__main__":
    print(json.dumps([damage(*one) for one in json.loads(sys.argv[2])]))
