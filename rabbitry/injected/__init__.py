"""Modules on the path of the processes that `dev` starts; they import nothing of `rabbitry`."""
