# Written by `./inv render` from the function.
DOCUMENTATION:
  name: work_groups
  author: The Rabbitry contributors
  short_description: Return the groups that say which plays have work on a host. `host` is preflight's fact `rabbitry`,
    `plan` the host's plan, `groups` are its groups in the inventory, and `watch` is `stack_watch`
  description: |-
    Return the groups that say which plays have work on a host. `host` is preflight's fact `rabbitry`,
    `plan` the host's plan, `groups` are its groups in the inventory, and `watch` is `stack_watch`.
EXAMPLES: |
  {{ host | rabbitry.stack.work_groups(plan, groups, watch) }}
