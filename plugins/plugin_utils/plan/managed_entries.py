"""Gives the login in `stack_broker_url` to the projects and the entries of `stack_apps` that name none."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..schema.stack_types import AppEntry, StackVariables
from ..stack.managed_addresses import managed_server


def with_url_login(
    entries: Sequence[AppEntry], stack: StackVariables, before: Mapping[str, tuple[str, str]]
) -> list[AppEntry]:
    """Return `entries` with the user, password and virtual host of a managed broker's URL filled in.

    Applications on one virtual host would take each other's tasks, so only one gets the URL's, and the others
    keep the one of their name. `before` is {application: (user, virtual host)} of the last run with a managed
    broker: an account or a virtual host of an application's own name works there, and stays.
    """
    url = managed_server(str(stack["stack_broker_url"] or ""))
    # Preflight reports an invalid value in an entry, which is None.
    if not url["user"] or not all(entry.get("name") for entry in entries):
        return list(entries)

    def lacks_login(entry: AppEntry) -> bool:
        name = entry["name"]
        if entry.get("password"):
            return False
        if entry.get("user") or name == url["user"]:
            return bool(url["password"]) and (entry.get("user") or name) == url["user"]
        return before.get(name, ("", ""))[0] != name

    lacking = [entry for entry in entries if lacks_login(entry)]
    has_own_app = stack["stack_app_source"] and all(entry.get("project") for entry in entries)
    taken = [stack["stack_vhost"]] if has_own_app else []
    taken += [entry.get("vhost") or entry["name"] for entry in entries]
    vhosts = {
        entry["name"]: before.get(entry["name"], ("", ""))[1] for entry in lacking if not entry.get("vhost")
    }
    # The application that had the URL's virtual host comes before a new one.
    movable = sorted((name for name in vhosts if vhosts[name] != name), key=lambda name: not vhosts[name])
    holder = movable[0] if movable and url["vhost"] not in taken else ""

    def with_login(entry: AppEntry) -> AppEntry:
        filled: AppEntry = {**entry, "user": url["user"]}
        filled["password"] = url["password"] or str(stack["stack_app_password"] or "")
        # The stack tells applications apart by this name, also when they have one account.
        filled["secret"] = f"user/{entry.get('user') or entry['name']}"
        if entry["name"] == holder:
            filled["vhost"] = url["vhost"]
        return filled

    return [with_login(entry) if entry in lacking else entry for entry in entries]
