"""What a stack consists of: its model, groups, projects and logins, and what its kind can do."""
