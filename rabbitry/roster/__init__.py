"""Which hosts a stack has had: those that have missed a change, and those that have left the inventory."""
