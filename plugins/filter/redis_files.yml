# Written by `./inv render` from the function.
DOCUMENTATION:
  name: redis_files
  author: The Rabbitry contributors
  short_description: Return the names of Redis's data as {snapshot, append_dir, append_file, all, unused}
  description: |-
    Return the names of Redis's data as {snapshot, append_dir, append_file, all, unused}.

    `unused` are those that only an earlier setting can have left, so that no data is lost with them.
EXAMPLES: |
  {{ settings | rabbitry.stack.redis_files(persist) }}
