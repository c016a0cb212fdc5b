"""Several projects on the stack of one machine: adds one, and takes it out again."""
