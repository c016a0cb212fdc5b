"""Collects why a service fails: its own error, what differs, and what its account cannot do."""
