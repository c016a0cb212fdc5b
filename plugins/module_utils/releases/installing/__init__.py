"""Installs a release on a host or in an image: its files, its build and its data folders."""
