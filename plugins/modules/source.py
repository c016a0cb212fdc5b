#!/usr/bin/python
"""Documentation of the action `source`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: source
short_description: Fetch an application to the controller
description:
  - Fetches the source of an application, for example from git, and decides what the host has to install.
    Builds a wheel if the application can only be imported when it is installed, and exports its own lock
    file. Later runs reuse the results.
  - The modules M(rabbitry.stack.venv) and M(rabbitry.stack.release) take the returned values as options.
  - An action plugin; it does not connect to the host.
author: [Rabbitry (@rabbitry)]
options:
  source:
    description:
      - A directory, a wheel or a source archive on the controller, a git repository such as
        C(git+https://…@ref), if needed with C(#subdirectory=…), a package such as C(shop==1.4.2), or
        C(existing:) followed by a directory on the host.
    type: str
    default: ""
  sample:
    description: Directory of the sample application, which is used when O(source) is empty.
    type: str
    required: true
  module:
    description: The Celery application, as for C(celery -A).
    type: str
    default: ""
  requirements:
    description: A requirements file. Without it the application's lock file counts, or else its project file.
    type: str
    default: ""
  install:
    description: Whether to copy a directory, or to build a wheel from it; V(auto) decides by the project.
    type: str
    choices: [auto, copy, wheel]
    default: auto
  venv:
    description: An existing environment on the host to use; nothing is installed into it.
    type: str
    default: ""
  exclude:
    description: Patterns, as in .gitignore, of further files to leave out; the last one that matches decides.
    type: list
    elements: str
    default: []
  constraints:
    description: Constraints files for the requirements, by their paths from the folder of the source.
    type: list
    elements: str
    default: []
  groups:
    description: Dependency groups whose packages are installed too.
    type: list
    elements: str
    default: []
  extras:
    description: Extras whose packages are installed too.
    type: list
    elements: str
    default: []
  fetch:
    description: With V(false) the source is not read, and the result describes no files and no packages.
    type: bool
    default: true
  set:
    description: The pinned set of Celery packages, for an application whose own pins go with it.
    type: str
    required: true
  cache:
    description: Directory on the controller for fetched sources and built wheels.
    type: path
    required: true
  index:
    description: URL of the package index, with its login if needed; empty for the one that the user has
      configured.
    type: str
    default: ""
    no_log: true
"""

RETURN = r""" # """
