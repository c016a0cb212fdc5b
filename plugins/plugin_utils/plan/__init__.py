"""The plan: what each role is given on a host, made by one function from decisions, groups and facts."""
