"""Which hosts a stack has had: those that have missed a change, and those that have left the inventory."""

# The commands that have the option `--without`.
LEAVE_OUT = ("up", "deploy", "rollback", "restart", "down", "topology", "destroy")
