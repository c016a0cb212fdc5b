"""Stand-ins for the parts of a host: packages, processes, services, accounts and placed files."""
