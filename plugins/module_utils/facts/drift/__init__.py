"""Compares a host with its ledgers."""
