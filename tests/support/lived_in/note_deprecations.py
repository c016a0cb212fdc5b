"""Runs at each start of Python on a test host, and writes down the deprecation warnings of our modules."""

import contextlib
import re
import sys
import warnings


def note_deprecations(path, filters):
    """`filters` are pytest's `filterwarnings`: what is an error there is written to `path` here."""
    ours = []
    for line in filters:
        action, message, _, module = line.split(":")
        if action == "error":
            action = "default"
            ours.append(module)
        warnings.filterwarnings(action, message, DeprecationWarning, module)
    show = warnings.showwarning

    def is_ours(filename):
        frame = sys._getframe()
        while frame and frame.f_code.co_filename != filename:
            frame = frame.f_back
        name = frame.f_globals.get("__name__", "") if frame else ""
        if name == "__main__":
            # Ansible's modules, packed programs and scripts; our folders also hold other packages' programs.
            return "rabbitry" in re.split("/site-packages/|/bin/", filename)[-1]
        return any(re.match(one, name) for one in ours)

    def note(message, category, filename, lineno, *rest, **more):
        if not (issubclass(category, DeprecationWarning) and is_ours(filename)):
            show(message, category, filename, lineno, *rest, **more)
            return
        # A sandboxed service cannot write there.
        with contextlib.suppress(OSError), open(path, "a", encoding="utf-8") as file:  # noqa: PTH123
            print(f"{filename}:{lineno}:", *str(message).split(), file=file)

    warnings.showwarning = note
