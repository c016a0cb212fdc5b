"""Undoes on a host, without a run of `up`, what facts/drift has found."""
