"""A role's defaults are written from its specification: by subject, explained, and the internal ones last."""

from __future__ import annotations

import pytest
import yaml

from rabbitry.contributing.role_defaults import HEAD, IN_A_STACK, INTERNAL_SUBJECT, defaults, meaning
from rabbitry.errors import StackError

SPECS = """\
argument_specs:
  main:
    options:
      ## Network
      shop_wait: {description: Internal. Whether to wait., default: true}
      shop_port: {description: TCP port., default: 80}
      ## Files
      shop_home: {description: Directory., default: /opt/shop}
      shop_key: {description: Key file., required: true}
      ## Network
      shop_sites:
        description: Sites.
        default: []
        options:
          name: {description: Name.}
          also: {description: Internal. Aliases.}
  other:
    options:
      shop_other: {description: Of another entry point.}
"""
HOME = 'shop_home: "{{ prefix\n  }}/shop"\n'
BODY = f"""
## Network

# TCP port.
shop_port: 80

# Sites. README.md explains the keys of an entry: name.
shop_sites: []

## Files

# Directory. Usually `/opt/shop`.
{HOME}
# Key file. You must set it.
# shop_key:

## {INTERNAL_SUBJECT}

# Whether to wait.
shop_wait: true
"""


def test_only_the_templates_of_the_old_file_are_kept() -> None:
    written = defaults("shop", SPECS, f"# Old.\nshop_port: 1\n{HOME}shop_gone: '{{{{ x }}}}'\n", ())
    assert written == HEAD.format(role="shop") + BODY
    assert defaults("shop", SPECS, written, ()) == written


def test_only_a_role_that_a_stack_sets_says_so() -> None:
    assert IN_A_STACK in defaults("shop", SPECS, "", {"shop_port"})
    assert IN_A_STACK not in defaults("shop", SPECS, "", {"other_port"})


@pytest.mark.parametrize("value", ["03:15", "5.10", "0", "no", "", 0, False, [{"name": "a"}]])
def test_a_default_keeps_its_type(value: object) -> None:
    specs = SPECS.replace("default: 80", f"default: {value!r}")
    found = yaml.safe_load(defaults("shop", specs, "", ()))["shop_port"]
    assert (found, type(found)) == (value, type(value))


def test_an_optional_variable_without_any_default_is_named() -> None:
    with pytest.raises(StackError, match="`shop_port` is not required, and has no default"):
        defaults("shop", SPECS.replace(", default: 80", ""), "", ())


def test_choices_are_listed_unless_the_description_explains_each() -> None:
    assert (
        meaning({"description": "`a` is slow.", "choices": ["", "a", "b"]}) == "`a` is slow. One of `a`, `b`."
    )
    assert meaning({"description": "`a` is slow.", "choices": ["", "a"]}) == "`a` is slow."
