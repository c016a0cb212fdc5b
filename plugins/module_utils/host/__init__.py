"""Reads and changes the machine itself: accounts, files, programs, processes, ports and disks."""
