"""Collects the facts of a host, without changing or judging anything."""
