"""Action `release`: sends a host those files of an application's source that it lacks."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..module_utils.messages.hints import printed
from ..module_utils.releases import archive, transfer
from ..plugin_utils import send_file
from ..plugin_utils.collection import resolve_inventory_path
from ..plugin_utils.fingerprint import release_digest
from ..plugin_utils.source import checksums, folder, groups
from ..plugin_utils.source.error import CommandError
from ..plugin_utils.stack import application_facts
from ..plugin_utils.stack.application_facts import ImportedApp
from .from_disk import ModuleRunner


class ActionModule(ModuleRunner):
    """Installs an application's release on a host by the module `release`. It sends only the source's digest
    first, and the source itself if the host needs it.

    `facts` says where to save the report of the application's import, as application_facts.py takes it. When
    the report is new, the host gets the fact `rabbitry_new_queues`, and `rabbitry_needs_servers` when the
    import has to wait for them.
    """

    TRANSFERS_FILES = True

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        facts: ImportedApp | None = arguments.pop("facts", None)
        source = Path(resolve_inventory_path(self._loader, str(arguments.get("source") or "")))
        try:
            answer = self._install(source, arguments, task_vars)
        except (archive.BundleError, CommandError) as error:
            hint = printed(error.hint) or f"ls -la {source}"
            return {**result, "failed": True, "msg": f"celery_app_source: {error}", "hint": hint}
        if (missing := answer.pop("missing", "")) and (packages := arguments.get("packages")):
            answer["hint"] = groups.hint_for(missing, answer["hint"], packages["offered"], packages["origin"])
        if facts and answer.get("report") and application_facts.remember_report(facts, answer["report"]):
            answer["ansible_facts"] = {"rabbitry_new_queues": True}
        if facts and answer.get("import_seconds"):
            application_facts.remember(
                facts["directory"], facts["label"], import_seconds=answer["import_seconds"]
            )
        if answer.get("needs_servers"):
            answer["ansible_facts"] = {"rabbitry_needs_servers": True}
        return {**result, **answer}

    def _install(self, source: Path, arguments: dict[str, Any], task_vars: Any) -> dict[str, Any]:
        """Run the module with the source's digest, and again with the files that it asks for."""

        def call(**more: str) -> dict[str, Any]:
            arguments.update(more)
            return self.run_module("rabbitry.stack.release", arguments, task_vars)

        if arguments.get("existing") or arguments.get("kept") or "report_of" in arguments:
            return call()
        package, cache = arguments.get("package"), arguments.get("cache")
        entries = installed(str(package)) if package else folder.read(source, arguments.get("exclude") or [])
        listed = checksums.manifest_of(entries, source, Path(cache).expanduser() if cache else None)
        of_files = archive.digest(entries) if package else checksums.digest(listed)
        answer = call(digest=release_digest(of_files, arguments))
        earlier = answer.get("earlier")
        if earlier and (name := release_digest(archive.digest(entries), arguments)) in earlier:
            answer = call(digest=name)
        if answer.get("needed"):
            answer = call(archive=send_file.send(self, transfer.missing(entries, listed, answer["offer"])))
        return answer


def installed(package: str) -> list[archive.Entry]:
    """Return the files of the release for an application that is installed as a package: only SOURCE, a note
    that names `package`.
    """
    # Another text would change the digest, and so make a new release on every host.
    text = f"The application is installed in the environment, from {package}.\n"
    return [archive.Entry("SOURCE", "file", text.encode())]
