"""Commands that set a stack up and remove it."""
