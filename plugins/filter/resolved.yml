# Written by `./inv render` from the function.
DOCUMENTATION:
  name: resolved
  author: The Rabbitry contributors
  short_description: (Internal) Return a list of entries, or a mapping of such lists, as a module takes it
  description: |-
    Return a list of entries, or a mapping of such lists, as a module takes it.

    An entry whose `when` is false is left out, and a whole mapping with such a `when` becomes empty. An
    entry's `template` becomes its `content`. With `paths`, only the entries for these paths are returned.

    Internal: only for the roles and playbooks of the collection. Any release may change or remove it.
EXAMPLES: |
  {{ context | rabbitry.stack.resolved(description, paths=None) }}
