"""What the modules `release` and `rollout`, and the command `deploy`, call on a host."""
