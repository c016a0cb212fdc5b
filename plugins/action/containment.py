"""Action `containment`: writes the files of a stack in containers to the directory of its environment."""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import yaml
from ansible.errors import AnsibleActionFail

from ..module_utils.containers import build_secrets, substitutes
from ..module_utils.containers.docker_cli import has_buildkit, is_rootless
from ..module_utils.host import files
from ..module_utils.packing import pack
from ..module_utils.releases import archive
from ..module_utils.releases.installing import image as release_image
from ..module_utils.services import description
from ..module_utils.virtualenv.chosen_python import unfit_note
from ..module_utils.virtualenv.pythons import Python, Wish
from ..plugin_utils.source import folder
from ..plugin_utils.stack import compose_files
from ..plugin_utils.stack.compose_types import ContainedApp, ContainerFile
from .from_disk import Action

CHECKOUT = Path(__file__).resolve().parents[2] / "compose"
CERTIFICATES = Path("/usr/local/share/ca-certificates")
HEADER = "# Written by Rabbitry from the descriptions of its services; changes made here are overwritten.\n"
PROGRAMS, HEALTH, COMMITS = "bin", "health", "commits.json"
# The services of compose.yaml in its profile `cluster`.
CLUSTER = ("rabbitmq-server-2", "rabbitmq-server-3")
# Scripts that run a command in a container, for modules and users: {name: arguments of `docker compose`}.
CONTROL = {
    **{name: f"exec -T rabbitmq-server {name}" for name in ("rabbitmqctl", "rabbitmq-queues")},
    "restart": "restart",
    "exec": "exec -T",
}
# The group of mounted files when root writes them; compose/Dockerfile creates it in the images.
GROUP = 10001
# An image is built with the modules that compose/fill.py imports, which fill the environments of hosts too.
BUILDER = "ansible_collections/rabbitry/stack/plugins/module_utils"
FILLING = (
    "messages.hints",
    "releases.error",
    "virtualenv.install",
    "virtualenv.pythons",
    "virtualenv.requirements",
    "virtualenv.uv",
)
# Directory for files that an application's programs share; other files are lost with their containers.
SHARED = "/var/tmp"
# That of the Debian in compose/Dockerfile.
SYSTEM_PYTHON = "3.13"
# The keys of a release that the build of its image needs.
BUILD_KEYS: Final = ("module", "pools", "seconds", "environment_file")


class ActionModule(Action):
    """Writes the compose files, mounted files and image build contexts of a stack in containers.

    Arguments: `directory`, `project`, `servers` {name: {files, watch}}, `programs` (files for all images),
    `apps` as in playbooks/tasks/contained_application.yml, `bind`, `variables` for compose's .env file,
    `dotenv` (the path of a second copy of that file, or ""), and `live` (whether containers mount the
    applications' code on this machine).

    Files get the mode 0640 and the group of the containers. Check mode only returns what would change.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Write the containers' files, and return `{"changed", "paths": [changed files], "releases"}`. Raises
        AnsibleActionFail.

        The releases are an argument of the module container_commands.
        """
        result: dict[str, Any] = super().run(tmp, task_vars)
        given = dict(self._task.args)
        group = os.getgid() or GROUP
        root, instead = Path(given["directory"]), substitutes.in_use()
        given["variables"] = {
            "RABBITRY_GID": 0 if is_rootless() else group,
            **{name: instead.get(value, value) for name, value in given["variables"].items()},
        }
        base = instead.get(substitutes.BASE, substitutes.BASE)
        try:
            programs, project = given["programs"], given["project"]
            recipes = {app["label"]: self.recipe(app, programs, root, project, base) for app in given["apps"]}
            images = {
                label: f"{given['project']}:{label}-{compose_files.identity(recipe)}"
                for label, recipe in recipes.items()
            }
            mounts = {app["label"]: self.live(app) for app in given["apps"]} if given["live"] else {}
            releases = [release(app, images[app["label"]], root) for app in given["apps"]]
            commits = commits_of(given["apps"], images, root)
            wanted = dict(texts(given, images, commits, mounts, root, recipes))
            changed = [path for path, text in wanted.items() if files.read(path) != text.encode()]
            stale = compose_files.stray(root / compose_files.FILES, set(wanted))
            contexts = {root / compose_files.IMAGES / label: recipe for label, recipe in recipes.items()}
            rebuilt = [
                path for path, recipe in contexts.items() if compose_files.context_differs(path, recipe)
            ]
            if not self._task.check_mode:
                compose_files.write({path: wanted[path] for path in changed}, group)
                for path in changed:
                    if path.parent.name in (PROGRAMS, HEALTH):
                        path.chmod(0o750)
                for path in stale:
                    path.unlink()
                for path in rebuilt:
                    compose_files.unpack(contexts[path], path)
        except (description.InvalidService, archive.BundleError, files.Refused, ValueError) as error:
            raise AnsibleActionFail(str(error)) from error
        except OSError as error:
            raise AnsibleActionFail(f"cannot write {error.filename}: {error.strerror}") from error
        notes = [
            python_note(app) for app in given["apps"] if not app.get("kept") and system_python_keys(app, root)
        ]
        paths = [str(path) for path in (*changed, *stale, *rebuilt)]
        return {**result, "changed": bool(paths), "paths": paths, "releases": releases, "notes": notes}

    @staticmethod
    def live(app: ContainedApp) -> str:
        """Return the compose volume that mounts an application's source folder over the code in its image; ""
        if the application is installed as a package.
        """
        image = app["image"]
        return f"{Path(image['source']).resolve()}:{image['home']}/current:ro" if image["source"] else ""

    @staticmethod
    def recipe(
        app: ContainedApp, programs: Sequence[ContainerFile], root: Path, project: str, base: str
    ) -> list[archive.Entry]:
        """Return the files of the build context of an application's image. An application that this run keeps
        as it is gets the files of its last build.
        """
        if app.get("kept"):
            return archive.read(root / compose_files.IMAGES / app["label"])
        image = app["image"]
        values = {
            "RABBITRY_BASE": base,
            "RABBITRY_HOME": image["home"],
            "RABBITRY_ACCOUNT": image["account"],
            "RABBITRY_STATE": f'"{" ".join([*app["volumes"].values(), *writable_volumes(app).values()])}"',
            "RABBITRY_PACKAGES": f'"{" ".join(image["system_packages"])}"',
            "RABBITRY_PROJECT": project,
            "RABBITRY_PROJECT_WITH_LOGIN": project if "@" in image["index"] + image["mirror"] else '""',
        }
        package = Path(image["package"])
        wheel = package if package.suffix == ".whl" else None
        packages = {name: Path(path) for name, path in image["packages"].items()}
        packages |= {wheel.name: wheel} if wheel else {}
        environment = {**image["environment"], "install": "" if wheel else image["package"]}
        environment |= system_python_keys(app, root)
        build: dict[str, object] = {key: app["release"][key] for key in BUILD_KEYS}
        build |= {"home": image["home"], "account": image["account"], **image["build"]}
        is_read = (build["environment_file"], f"{image['home']}/lib/stack_settings.json")
        texts = {
            "release.json": json.dumps(build, indent=1),
            "mirror.txt": image["mirror"],
            f"files{image['home']}/release.py": pack.script(release_image.__name__),
            **{
                f"private{file['path']}": str(file["content"])
                for file in app["files"]
                if file["path"] in is_read
            },
            "Dockerfile": compose_files.arguments((CHECKOUT / "Dockerfile").read_text("utf-8"), values),
            "uv.txt": image["uv"],
            "index.txt": image["index"],
            "environment.json": json.dumps(environment, indent=1),
            "fill.py": (CHECKOUT / "fill.py").read_text("utf-8"),
            **{f"certificates/{path.name}": path.read_text("utf-8") for path in CERTIFICATES.glob("*.crt")},
            **builder(),
        }
        source = folder.read(Path(image["source"]), image["exclude"]) if image["source"] else []
        texts = build_secrets.protected(texts, app["label"], has_buildkit())
        return compose_files.recipe(texts, [*image["files"], *programs], source, packages)


def builder() -> dict[str, str]:
    """{path in the build context: source} of the modules that compose/fill.py needs."""
    return {f"{BUILDER}/{name.replace('.', '/')}.py": text for name, text in pack.sources(*FILLING).items()}


def system_python_keys(app: ContainedApp, root: Path) -> dict[str, object]:
    """Return the keys for an image's environment.json that keep an application on the system's Python, if it
    was first built with that although its project asks for another version; else {}.

    The application moves when the wish changes.
    """
    environment = app["image"]["environment"]
    try:
        before = json.loads((root / compose_files.IMAGES / app["label"] / "environment.json").read_bytes())
    except (OSError, ValueError):
        return {}
    wish = environment["wish"]
    is_same = "wish" not in before or before.get("against") == wish
    is_against = wish["versions"] and SYSTEM_PYTHON not in wish["versions"] and not environment["python"]
    return {"wish": {}, "against": wish} if is_same and is_against else {}


def python_note(app: ContainedApp) -> dict[str, str]:
    """Return the warning that an application stays on the system's Python although its project asks for
    another version.
    """
    wish = Wish(**app["image"]["environment"]["wish"])
    return unfit_note(Python("", SYSTEM_PYTHON, unfit=wish.text), "", wish)


def commits_of(apps: Sequence[ContainedApp], images: Mapping[str, str], root: Path) -> dict[str, str]:
    """{image: the commit that it was first built from}. A later commit with the same files would replace the
    containers.
    """
    known: dict[str, str] = json.loads(files.read(root / COMMITS) or "{}")
    commits = {images[app["label"]]: app["image"]["commit"] for app in apps}
    return {image: known.get(image, commit) for image, commit in commits.items() if known.get(image, commit)}


def texts(
    given: Mapping[str, Any],
    images: Mapping[str, str],
    commits: Mapping[str, str],
    mounts: Mapping[str, str],
    root: Path,
    recipes: Mapping[str, Sequence[archive.Entry]],
) -> Iterator[tuple[Path, str]]:
    """Yield (path, text) of each compose file and mounted file below `root`, but not of the images' build
    contexts. `given` are the task's arguments. Raises InvalidService and ValueError.
    """
    programs = [
        program(app, service, images[app["label"]], given["bind"], mounts.get(app["label"], ""), commits)
        for app in given["apps"]
        for service in app["services"]
    ]
    if commits:
        yield root / COMMITS, json.dumps(commits)
    mounted = {one.service.name: one.files for one in programs}
    mounted |= {name: server["files"] for name, server in given["servers"].items()}
    for name, mounted_files in mounted.items():
        for file in mounted_files:
            yield root / compose_files.FILES / name / str(file["path"]).lstrip("/"), str(file["content"])
    options = " ".join(
        shlex.quote(str(word)) for word in ("--env-file", root / ".env", "--file", CHECKOUT / "compose.yaml")
    )
    for name, words in CONTROL.items():
        yield root / PROGRAMS / name, f'#!/bin/sh\nexec docker compose {options} {words} "$@"\n'
    # Copy these scripts, since an upgrade of Rabbitry removes its own files while containers run.
    for path in (CHECKOUT / HEALTH).iterdir():
        yield root / HEALTH / path.name, path.read_text("utf-8")
    fragment = os.path.relpath(CHECKOUT / "program.yaml", root)
    is_cluster = "cluster" in given["variables"].get("COMPOSE_PROFILES", "")
    servers = [*given["servers"], *(CLUSTER if is_cluster else ())]
    # Convert Ansible's tagged strings to plain ones, since yaml cannot dump them.
    document = json.loads(json.dumps(compose_files.programs(programs, fragment, servers)))
    for build in (service["build"] for service in document["services"].values() if "build" in service):
        label = Path(build["context"]).name
        for name, secret in build_secrets.mounted(recipes[label], label).items():
            build.setdefault("secrets", []).append(name)
            document.setdefault("secrets", {})[name] = {"file": f"{build['context']}/{secret}"}
    yield root / compose_files.PROGRAMS, HEADER + yaml.safe_dump(document, sort_keys=False, width=110)
    own = {"RABBITRY_PROJECT": given["project"], "RABBITRY_DIR": root}
    text = compose_files.variables({**own, **given["variables"], **compose_files.digests(given["servers"])})
    yield root / ".env", text
    if given["dotenv"]:
        yield Path(given["dotenv"]), text


def program(
    app: ContainedApp,
    definition: Mapping[str, object],
    image: str,
    bind: str,
    live: str,
    commits: Mapping[str, str],
) -> compose_files.Program:
    """Describe the container of one worker, beat or Flower from its service `definition`. `bind` is its
    port's address and `live` the mount of its code. It gets only its own files, so no other service's
    passwords.
    """
    service = description.Service.from_vars(definition)
    # The record of outcomes names a release by this.
    variables = {"RABBITRY_IMAGE": image.rpartition("-")[2]}
    variables |= {"RABBITRY_COMMIT": commits[image]} if image in commits else {}
    service = replace(service, environment={**service.environment, **variables})
    port = app["ports"].get(service.name)
    return compose_files.Program(
        service=service,
        app=app["label"],
        image=image,
        files=[file for file in app["files"] if file["path"] in compose_files.watched(service)],
        live=live,
        ports=[f"{bind}:{port}:{port}"] if port else (),
        volumes={
            **{name: path for name, path in app["volumes"].items() if name == service.name},
            f"files-{app['label']}": SHARED,
            **writable_volumes(app),
        },
    )


def writable_volumes(app: ContainedApp) -> dict[str, str]:
    """{volume: directory} for the directories to which an application writes; all its programs share them."""
    paths = [directory["path"] for directory in app["image"]["directories"]]
    return {f"files-{app['label']}-{number}": path for number, path in enumerate(paths, 1)}


def release(app: ContainedApp, image: str, root: Path) -> dict[str, object]:
    """Return an application's entry in the argument `releases` of the module `container_commands`, whose
    commands run with the settings of the application's first service.
    """
    service = description.Service.from_vars(app["services"][0])
    settings = app["image"]
    mounted = app["release"]["environment_file"]
    return {
        **app["release"],
        "label": app["label"],
        "service": service.name,
        "image": image,
        "home": settings["home"],
        "account": settings["account"],
        "environment_file": f"{root / compose_files.FILES / service.name}{mounted}",
        "mounted": mounted,
    }
