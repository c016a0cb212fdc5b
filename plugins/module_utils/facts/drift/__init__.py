"""Compares a host with its ledgers, and restores owners and modes."""
