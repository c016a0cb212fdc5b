"""The logins that RabbitMQ and Redis are shipped with, and that `stack_default_logins` turns on."""

GUEST, GUEST_VHOST = "guest", "/"
# Redis has one user for all clients without a password, `default`. The stack's own clients are then this one.
REDIS_USER = "rabbitry"
# What that user `default` may do, as rules of an ACL: nothing administrative, nothing to several databases.
REDIS_RULES = ("on", "nopass", "~*", "&*", "+@all", "-@admin", "-flushall", "-swapdb", "-migrate")


def redis_user_of(application: str) -> str:
    """The Redis user of an application that shares a stack with others."""
    return f"{REDIS_USER}-{application}"
