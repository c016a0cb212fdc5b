"""Collects the evidence of a host for `status`, `doctor` and the watcher, without changing anything."""
