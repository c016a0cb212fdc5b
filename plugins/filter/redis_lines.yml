# Written by `./inv render` from the function.
DOCUMENTATION:
  name: redis_lines
  author: The Rabbitry contributors
  short_description: Return the lines of redis.conf for `settings`, by their names; a list gives a line for each
    item
  description: Return the lines of redis.conf for `settings`, by their names; a list gives a line for each item.
EXAMPLES: |
  {{ settings | rabbitry.stack.redis_lines }}
