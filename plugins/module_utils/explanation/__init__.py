"""Turns the facts about a failing service into lines and a hint, for the checks and for `up`."""
