"""What became of an application's tasks: the record that its workers keep in Redis, and how it is judged."""
