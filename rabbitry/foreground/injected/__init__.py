"""Modules on the path of the processes that `dev` starts; they use the standard library only."""
