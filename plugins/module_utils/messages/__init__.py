"""Errors, hints and the parts of sentences, and how secrets are kept out of them."""
