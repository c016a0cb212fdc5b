# Written by `./inv render` from the function.
DOCUMENTATION:
  name: topology_applies
  author: The Rabbitry contributors
  short_description: Whether something differs, every broker answers, and no difference is refused or needs `up`
  description: Whether something differs, every broker answers, and no difference is refused or needs `up`.
EXAMPLES: |
  {{ compared | rabbitry.stack.topology_applies(in_use) }}
