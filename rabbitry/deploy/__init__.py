"""Puts a new release in use without Ansible, and ends each deployment: the verdict and the way back."""
