"""Hosts in a folder on which releases are built, switched to and rolled out."""
