"""On the path of the processes of `dev --debug` only."""
