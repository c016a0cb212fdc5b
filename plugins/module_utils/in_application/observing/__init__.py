"""The import by which `init` learns what an application uses on the machine where it works."""
