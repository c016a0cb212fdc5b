"""Random damage to a host's files and packages, and what must hold after its repair."""
