"""The tests of what each example promises, which run on a host, beside the others, and in containers."""
