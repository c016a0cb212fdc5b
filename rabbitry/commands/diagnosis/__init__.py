"""Commands that show what a stack does, and find and fix its problems."""
