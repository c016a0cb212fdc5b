"""Explains why a service or program fails: its own error, what differs, and what its account cannot do."""
