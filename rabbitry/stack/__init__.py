"""The data that all commands use: environments, the stack's model, passwords, health and releases."""
