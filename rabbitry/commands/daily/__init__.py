"""Commands for daily work on an application."""
