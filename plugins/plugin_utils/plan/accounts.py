"""The users and passwords with which services and commands log in to a stack's servers."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...module_utils.records.passwords import derived
from ..schema.app_types import App
from ..schema.value_types import Definition
from ..stack import apps as applications
from ..stack import rabbitmq_entries
from .servers import Servers


@dataclass(frozen=True, kw_only=True, repr=False)
class Accounts:
    """The users and passwords of a stack's servers. `users` and `passwords` are keyed by account: admin,
    monitor, redis and flower.
    """

    users: dict[str, str]
    passwords: dict[str, str]
    broker_users: list[Definition]
    """The entries of `stack_users`, each with its password."""
    of_services: dict[str, str]
    """{name in `./inv secrets`: password} of all that services log in with."""
    secrets: dict[str, str]
    """Everything that `./inv secrets` prints."""
    in_use: dict[str, str]
    """What the next run has to know of this one."""
    own_logins: list[str]
    """The names of the passwords that applications have for themselves, such as `flower/shop`."""

    def has_redis_user(self, app: App) -> bool:
        return f"redis/{app['label']}" in self.own_logins

    def password_of(self, app: App, account: str) -> str:
        """The password for `flower` or `redis` that an application's services get."""
        return self.of_services.get(f"{account}/{app['label']}", self.passwords[account])


def accounts(servers: Servers, apps: Sequence[App], current: str = "") -> Accounts:
    decisions = servers.decisions
    admin = decisions.stack_admin_user, decisions.stack_admin_password
    monitor = decisions.stack_monitor_user, decisions.stack_monitor_password
    if "brokers" in servers.managed:
        admin = monitor = _managed_login(servers, apps[0])
    redis_user = servers.redis_user or ("default" if servers.redis_password else "")
    logins = {
        "admin": admin,
        "monitor": monitor,
        "redis": (redis_user, servers.redis_password),
        "flower": (decisions.stack_flower_user, decisions.stack_flower_password),
    }
    passwords = {account: password for account, (_, password) in logins.items()}
    generated = servers.inputs.stored.user_passwords
    broker_users = rabbitmq_entries.users(decisions.stack_users, generated, apps[0]["vhost"])
    # The users of a managed Redis are its owner's, and Celery gives a Sentinel no user.
    possible = ["flower", "redis"] if len(servers.redis_on) == 1 else ["flower"]
    own = {
        f"{account}/{app['label']}": derived(passwords[account], app["label"])
        for app in apps
        if _has_own_logins(servers, app, apps, current)
        for account in possible
    }
    of_services = passwords | applications.app_secrets(apps) | own
    return Accounts(
        users={account: user for account, (user, _) in logins.items()},
        passwords=passwords,
        own_logins=list(own),
        broker_users=broker_users,
        of_services=of_services,
        secrets=of_services | applications.app_secret_keys(apps) | rabbitmq_entries.secrets(broker_users),
        in_use=of_services
        | ({"stack_tls": servers.tls} if servers.clients_use_tls else {})
        | ({"stack_default_logins": "true"} if decisions.stack_default_logins else {}),
    )


def _has_own_logins(servers: Servers, app: App, apps: Sequence[App], current: str) -> bool:
    """An application gets logins of its own with a neighbour, and keeps them: its clients have them, and the
    neighbour's data stays. One project's run restarts nothing else, so beside projects an application that is
    set up gets them at its own `up`, or with new passwords.
    """
    inputs, in_use = servers.inputs, servers.inputs.stored.in_use
    if f"flower/{app['label']}" in in_use:
        return True
    is_meant = app["label"] == current if current else not app.get("project")
    is_meant = is_meant and inputs.servers_only is not None
    is_set_up = app["secret"] in in_use and in_use.get("redis") in (None, servers.redis_password)
    is_kept = is_set_up and (inputs.leaves_servers or any(one.get("project") for one in apps))
    return (len(apps) > 1 or len({*inputs.stored.databases}) > 1) and (is_meant or not is_kept)


def _managed_login(servers: Servers, first: App) -> tuple[str, str]:
    """Return (user, password) for a managed broker's API: the login in the API's URL, or else that of the
    application `first`.
    """
    api = servers.managed_api
    if api["user"]:
        return api["user"], api["password"] or servers.decisions.stack_monitor_password
    return first["user"], first["password"]
