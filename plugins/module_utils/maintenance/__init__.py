"""Planned work on a host: takes its services out and brings them back, as for `maintenance` and `reboot`."""
