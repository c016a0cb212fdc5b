# Written by `./inv render` from the function.
DOCUMENTATION:
  name: environment_texts
  author: The Rabbitry contributors
  short_description: 'Return the variables with their texts as written in the inventory: `0042`, `1.10`, `no`; null
    is ""'
  description: |-
    Return the variables with their texts as written in the inventory: `0042`, `1.10`, `no`; null is "".

    Computed values become text by Python's `str`. Lists and mappings stay.
EXAMPLES: |
  {{ environment | rabbitry.stack.environment_texts }}
