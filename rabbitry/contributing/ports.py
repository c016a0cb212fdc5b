"""The table in docs/reference/ports.md, from the data by which `up` names open ports."""

from __future__ import annotations

from ansible_collections.rabbitry.stack.plugins.plugin_utils.schema.ports import PORTS, Port

PAGE = "docs/reference/ports.md"
HEAD = ("port", "variable", "what", "listens at", "login", "TLS", "needed by")


def table() -> str:
    """Return the Markdown table of the stack's ports, for docs/reference/ports.md."""
    return "\n".join(f"| {' | '.join(row)} |" for row in (HEAD, ["---"] * len(HEAD), *map(_row, PORTS)))


def _row(port: Port) -> tuple[str, ...]:
    tls = "`stack_tls`" if port.tls_number else "none"
    if port.encrypted_by:
        variable, value = port.encrypted_by
        tls = "`stack_cluster_tls`" if value is True else f"`{variable}: {value}`"
    return (
        f"{port.number}, TLS {port.tls_number}" if port.tls_number else str(port.number),
        ", ".join(f"`{name}`" for name in (port.variable, port.tls_variable) if name),
        f"{port.what}, with `{port.needs}`" if port.needs else port.what,
        port.at,
        port.login or "none",
        tls,
        port.needed_by,
    )
