"""Connects to servers: with TLS to the stack's own, and to an application's database."""
