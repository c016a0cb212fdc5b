"""Collects the facts of a host for preflight, without changing anything."""
