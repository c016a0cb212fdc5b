"""The files of releases on a host: received, stored, shared and restored."""
