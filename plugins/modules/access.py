#!/usr/bin/python
"""Documentation of the action `access`, which runs on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: access
short_description: Test the login to a host and the right to become root there
description:
  - Runs the command C(true), which needs no Python on the host. A login that fails does not fail the task.
  - An action plugin; it changes nothing.
author: [Rabbitry (@rabbitry)]
options:
  test:
    description: With V(false) no connection is made, and RV(login) is returned.
    type: bool
    default: true
"""

RETURN = r"""
access:
  description:
    - C(name), C(ssh) (the command that logs in, as a list), C(user) and C(state), which is C(entered),
      C(password), C(wrong), C(refused) or C(untested). After a failure also C(message) and C(hint).
  type: dict
  returned: always
login:
  description: The settings for ssh, sudo and Python. Use C(no_log), because it has the password for sudo.
  type: dict
  returned: without O(test)
"""
