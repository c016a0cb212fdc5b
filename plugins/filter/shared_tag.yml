# Written by `./inv render` from the function.
DOCUMENTATION:
  name: shared_tag
  author: The Rabbitry contributors
  short_description: Return the tag with which a play runs whenever `--tags` (`run`) and `--skip-tags` select any
    part
  description: |-
    Return the tag with which a play runs whenever `--tags` (`run`) and `--skip-tags` select any part.

    With `always` it would also run when a user's playbook that imports `site` selects something else.
EXAMPLES: |
  {{ run | rabbitry.stack.shared_tag(skip) }}
