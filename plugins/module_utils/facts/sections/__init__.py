"""The types of the evidence: what the collectors of facts/evidence return, and the checks read.

A field's default stands for what was not collected: at the quick depth, after a fault, or in an older file.
"""
