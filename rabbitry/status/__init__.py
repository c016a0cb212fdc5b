"""What `status` shows: its tables, for a terminal and as a page with charts."""
