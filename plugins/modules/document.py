#!/usr/bin/python
"""Documentation of the action `document`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: document
short_description: Write JSON and YAML documents on the controller
description:
  - Writes each document with the mode 0600; in check mode to a copy of the directory, for this run only.
  - An action plugin; it changes no host.
author: [Rabbitry (@rabbitry)]
options:
  directory:
    description: Directory of the documents; a missing one is created with the mode 0700.
    type: path
    required: true
  documents:
    description: The data of each document by its path below O(directory). A path ending in C(.yml) gets YAML.
    type: dict
    required: true
"""

RETURN = r"""
paths:
  description: The files whose content has changed.
  type: list
  elements: str
  returned: success
"""
