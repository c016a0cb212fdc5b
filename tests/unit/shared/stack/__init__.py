"""Builders of a stack's model, plan, documents and backups."""
