"""The checks, a module for each service and kind of problem; `checks` in catalog.py finds them."""
