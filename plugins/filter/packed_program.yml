# Written by `./inv render` from the function.
DOCUMENTATION:
  name: packed_program
  author: The Rabbitry contributors
  short_description: The text of a stand-alone Python script that runs the module `name`, with all that it imports
    packed in
  description: |-
    The text of a stand-alone Python script that runs the module `name`, with all that it imports packed
    in.
EXAMPLES: |
  {{ name | rabbitry.stack.packed_program }}
