"""What preflight finds on a host, and the calls that judge it."""
