# Written by `./inv render` from the function.
DOCUMENTATION:
  name: retired
  author: The Rabbitry contributors
  short_description: 'Return what `destroy` removes: {"schema": 1, "hosts": [{"name", "removed", "restored", "kept"}]}'
  description: |-
    Return what `destroy` removes: {"schema": 1, "hosts": [{"name", "removed", "restored", "kept"}]}.

    `hosts` are the hosts' variables, each with the module's result as `destroy_result`. Its `data` and
    `env` are passed on too.
EXAMPLES: |
  {{ hosts | rabbitry.stack.retired }}
