"""The commands: a folder for each purpose, and in it a file for each command, by its name."""
