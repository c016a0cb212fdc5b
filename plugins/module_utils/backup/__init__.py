"""Writes backups, for `./inv backup` and for the daily service on the hosts."""
