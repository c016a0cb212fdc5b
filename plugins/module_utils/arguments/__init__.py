"""The argument specification of each module, which `./inv render` writes from the module's DOCUMENTATION."""
