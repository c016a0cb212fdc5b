"""Builders of the evidence that the checks and `status` read."""
