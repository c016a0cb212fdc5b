"""The settings of the environment itself: where it runs, its shells, its state and its passwords."""

from __future__ import annotations

from .option import Option
from .setting import Setting


def _generated(secret: str, length: int = 32) -> str:
    """Return the expression that generates a password once, in the environment's state."""
    term = f"/secrets/{secret} length={length} chars=ascii_letters,digits"
    return f"lookup('ansible.builtin.password', stack_state_dir ~ '{term}')"


ENVIRONMENT = {
    "stack_env": Setting(
        "the environment's name",
        "{{ lookup('ansible.builtin.env', 'RABBITRY_ENV', default=inventory_file | basename | splitext | "
        "first) }}",
        form="environment",
        example="local",
        more="It keeps secrets and state apart; `inv` gives the inventory file's name.",
    ),
    "stack_project": Setting(
        "the project that owns these hosts",
        "",
        example="shop-3f9a1c",
        more="`init --env` writes it. A host with the stack of another project is refused.",
    ),
    "stack_runs_on": Setting(
        "where the stack runs",
        "{{ lookup('ansible.builtin.env', 'RABBITRY_ON') or 'hosts' }}",
        choices=("hosts", "compose"),
        example="hosts",
        more="`compose` is in containers on this machine, as with `./inv up --on compose`.",
    ),
    "stack_proxy": Setting(
        "the HTTP proxy through which hosts download packages, with any credentials",
        "",
        form="web address",
        secret=True,
        example="http://proxy.example.org:3128",
        change="deploy",
        more="If empty, your own machine uses your shell's proxy.",
    ),
    "stack_no_proxy": Setting(
        "the servers from which hosts download without `stack_proxy`, separated by commas",
        "",
        example="index.example.org,.internal",
        change="deploy",
    ),
    "stack_container_memory": Setting(
        "the memory limit of each container", "1GB", type="raw", form="memory limit", shape="str | int"
    ),
    "stack_broker_nodes": Setting(
        "how many RabbitMQ nodes a stack in containers has",
        1,
        choices=(1, 3),
        example="3",
        more="3 are a cluster that survives the loss of one.",
    ),
}

SHELLS = {
    "stack_shell_path_users": Setting(
        "users who get `rabbitmqctl` and similar tools on the PATH of every shell",
        [],
        elements=Option("the name of a user", form="login", example="dev"),
        more="On Linux, the login shells of all users find the tools without that, by a file in "
        "/etc/profile.d.",
    ),
}

GENERATED = {
    "stack_state_dir": Setting(
        "where your machine keeps this environment's generated files",
        "{{ lookup('ansible.builtin.env', 'RABBITRY_STATE',\n  default=inventory_dir ~ ('/..' if "
        "inventory_dir | basename == 'inventory' else '') ~ '/.state/' ~ stack_env) }}",
        type="path",
        form="absolute path",
        more="Its mode is 0700.",
    ),
    "stack_app_password": Setting(
        "the application's password at the broker",
        f"{{{{ (stack_broker_url | rabbitry.stack.managed_server).password\n  or {_generated('app')} }}}}",
        form="password",
        secret=True,
        scope="app",
    ),
    "stack_app_secret_key": Setting(
        "the SECRET_KEY of a Django project",
        f"{{{{ {_generated('secret_key', 50)} if stack_app_django_settings else '' }}}}",
        form="password",
        empty=True,
        secret=True,
        scope="app",
    ),
    "stack_admin_password": Setting(
        "the administrator's password", f"{{{{ {_generated('admin')} }}}}", form="password", secret=True
    ),
    "stack_monitor_password": Setting(
        "the monitoring account's password",
        f"{{{{ {_generated('monitor')} }}}}",
        form="password",
        secret=True,
    ),
    "stack_redis_password": Setting(
        "the password of Redis",
        f"{{{{ (stack_backend_url | rabbitry.stack.managed_server).password\n  or {_generated('redis')} }}}}",
        form="password",
        secret=True,
    ),
    "stack_flower_password": Setting(
        "the password for Flower; with several applications, each gets its own from it",
        f"{{{{ {_generated('flower')} }}}}",
        form="ascii password",
        secret=True,
    ),
    "stack_erlang_cookie": Setting(
        "the secret with which RabbitMQ nodes authenticate to each other",
        f"{{{{ {_generated('erlang_cookie', 40)}"
        " if groups['brokers'] | default([]) | length > 1 or stack_runs_on == 'compose' else '' }}",
        form="cookie",
        empty=True,
        secret=True,
        more="A single broker makes its own.",
    ),
}
