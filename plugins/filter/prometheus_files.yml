# Written by `./inv render` from the function.
DOCUMENTATION:
  name: prometheus_files
  author: The Rabbitry contributors
  short_description: '{path: content} of the files for a stack that metrics are wanted of; `stack` is its description'
  description: |-
    {path: content} of the files for a stack that metrics are wanted of; `stack` is its description.

    `program` is what the commands in the alerts begin with.
EXAMPLES: |
  {{ stack | rabbitry.stack.prometheus_files(program='./inv') }}
