"""Programs that run in an application's own Python; they import its packages only inside of functions."""
