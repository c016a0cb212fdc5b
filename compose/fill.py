"""Fills the environment of an application's image as hosts fill theirs: fill.py UV HOME.

In /build are environment.json, which says of what, the application's own packages in package/, index.txt
with the package index, empty for the public one, and mirror.txt with the mirror of Pythons.
"""

import json
import sys
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import printed
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.error import DeploymentError, refusal
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import pythons, requirements, uv
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.install import PackageInstaller

BUILD = Path("/build")


def main(program: str, home: str) -> None:
    path = f"{home}/venv"
    given = json.loads((BUILD / "environment.json").read_text(encoding="utf-8"))
    index = (BUILD / "index.txt").read_text(encoding="utf-8").strip()
    mirror = (BUILD / "mirror.txt").read_text(encoding="utf-8").strip()
    environment = uv.environment("/etc/ssl/certs/ca-certificates.crt", index)
    environment[requirements.SENT] = str(BUILD / "package")
    if given["own"]:
        environment["UV_INDEX_STRATEGY"] = "unsafe-best-match"
    tool = uv.Uv(program, environment)
    # Those of other packages lie in folders.
    wheel = next((BUILD / "package").glob("*.whl"), None)
    try:
        python = pythons.choose(Path(home), given["python"], pythons.Wish(**given["wish"]))
        if python.download:
            pythons.download(Path(home), python, tool, mirror)
        tool.run("venv", "--quiet", "--no-project", "--python", python.path, path)
        install = str(wheel or given["install"])
        PackageInstaller(Path(path), tool).install(
            given["lock"], given["own"], given["wanted"], given["leading"], install
        )
    except DeploymentError as error:
        hint = [f"hint: {printed(error.hint)}"] if error.hint else []
        sys.exit("\n".join([refusal(error), *error.log, f"error: {error}", *hint]))
    Path(path, ".lock").unlink(missing_ok=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
