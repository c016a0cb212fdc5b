"""Hides the machine from a Python that a test has started with this folder in PYTHONPATH."""

import atexit
import gc
import os
import sys
from importlib.machinery import PathFinder
from importlib.util import module_from_spec

import hidden_machine

# Most objects of a short program come from imports and stay, so searching them for garbage is lost time.
gc.set_threshold(50_000)
atexit.register(gc.freeze)
# Python imports only the first file of this name.
if later := PathFinder.find_spec(
    "sitecustomize", sys.path[sys.path.index(__file__.rpartition("/")[0]) + 1 :]
):
    later.loader.exec_module(module_from_spec(later))
if view := os.environ.get(hidden_machine.VARIABLE):
    hidden_machine.show_only(hidden_machine.View(*eval(view)))
