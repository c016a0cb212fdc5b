"""What `dev` writes down for the other commands: that it runs, which code it has, and its broker."""
