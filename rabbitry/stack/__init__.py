"""The data that all commands use: environments, the stack's model, passwords and the user's files."""
