# Written by `./inv render` from the function.
DOCUMENTATION:
  name: resolved
  author: The Rabbitry contributors
  short_description: Return a list of entries, or a mapping of such lists, as a module takes it
  description: |-
    Return a list of entries, or a mapping of such lists, as a module takes it.

    An entry whose `when` is false is left out, and a whole mapping with such a `when` becomes empty. An
    entry's `template` becomes its `content`. With `paths`, only the entries for these paths are returned.
    The filter supplies `render`, which gives the text of a template.

    Ansible evaluates a value when it is read. So nothing else is read of an entry that is left out, and
    it may use variables that do not exist.
EXAMPLES: |
  {{ description | rabbitry.stack.resolved(render, paths=None) }}
