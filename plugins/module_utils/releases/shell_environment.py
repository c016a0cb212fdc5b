"""The one environment of an application's processes: their PATH, limit of open files and variables.

`process_environment` decides it, and the environment file has its result. Services read that file through
libexec/launch, and commands through VARIABLES; `dev` calls the function with the paths of its machine.
"""

from __future__ import annotations

from collections.abc import Mapping

# The PATH of systemd's services; Ubuntu's has the last directory.
SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin"
# Homebrew does not link libpq into its prefix, and psycopg finds the library by `pg_config` in this folder.
LIBPQ = "opt/libpq/bin"
OPEN_FILES = 65536
# Output reaches a log at once, and in order with the errors.
UNBUFFERED = {"PYTHONUNBUFFERED": "1"}
# All that a command in a release gets beside the variables of its environment file.
ENVIRONMENT = {"PATH": SYSTEM_PATH, "LANG": "C.UTF-8", "PYTHONDONTWRITEBYTECODE": "1", **UNBUFFERED}
# For /bin/sh in the directory of a release; $1 is the environment file. In its PYTHONPATH this release takes
# the place of the release in use, <home>/current, and in its PATH the directory $rabbitry_bin that of the
# virtual environment in use. Many projects have their packages in `src/`. macOS refuses a limit of open files
# above its own, which is at least 10240. In `$( )` its bash 3.2 needs both parentheses of a pattern.
VARIABLES = """\
set -a
USER=${USER:-$(id -un 2>/dev/null)}
LOGNAME=${LOGNAME:-$USER}
[ -z "$1" ] || . "$1"
PYTHONPATH=$(
    set -f
    IFS=:
    home=${PWD%/releases/*}
    for one in $PYTHONPATH; do
        case $one in ("$home/current" | "$home/current/"*) one=$PWD${one#"$home/current"} ;; esac
        printf %s: "$one"
    done
    printf %s "$PWD:$PWD/src"
)
rabbitry_release=$(pwd -P)
rabbitry_commit=${rabbitry_release%/releases/*}/origins/${rabbitry_release##*/}.commit
[ ! -r "$rabbitry_commit" ] || read -r RABBITRY_COMMIT <"$rabbitry_commit"
if [ -n "$rabbitry_bin" ]; then
    PATH=$rabbitry_bin:${PATH#"${VIRTUAL_ENV:-none}/bin:"}
    VIRTUAL_ENV=${rabbitry_bin%/bin}
fi
for rabbitry_limit in ${RABBITRY_OPEN_FILES:+$RABBITRY_OPEN_FILES $(ulimit -Hn) 10240}; do
    if [ "$(ulimit -Sn)" -ge "$rabbitry_limit" ] || ulimit -Sn "$rabbitry_limit"; then break; fi
done 2>/dev/null
unset rabbitry_limit rabbitry_release rabbitry_commit
"""


def process_environment(
    variables: Mapping[str, object], venv: str, prefix: str = "", path: str = ""
) -> dict[str, object]:
    """The environment for an application's processes: its own `variables`, Rabbitry's defaults, and a PATH
    that begins with the virtual environment `venv`. `path` replaces the system's PATH; `prefix` is
    Homebrew's.

    The programs of the virtual environment `venv` are first on PATH. They are followed by the PATH among the
    `variables`, or else by `path`, or else by the system's, which on a Mac begins at Homebrew's `prefix`.
    """
    mac = f"{prefix}/bin:{prefix}/sbin:/usr/bin:/bin:/usr/sbin:/sbin:{prefix}/{LIBPQ}"
    system = mac if prefix else SYSTEM_PATH
    return {
        **UNBUFFERED,
        "RABBITRY_OPEN_FILES": str(OPEN_FILES),
        **variables,
        "PATH": f"{venv}/bin:{variables.get('PATH') or path or system}",
        "VIRTUAL_ENV": venv,
    }
