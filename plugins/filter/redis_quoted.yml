# Written by `./inv render` from the function.
DOCUMENTATION:
  name: redis_quoted
  author: The Rabbitry contributors
  short_description: Return a text as one argument in a configuration file of Redis
  description: Return a text as one argument in a configuration file of Redis.
EXAMPLES: |
  {{ text | rabbitry.stack.redis_quoted }}
