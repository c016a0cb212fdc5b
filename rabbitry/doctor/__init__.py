"""Finds known problems: collects evidence on every host, runs checks on it and reports findings."""
