# Written by `./inv render` from the function.
DOCUMENTATION:
  name: backup_recipient
  author: The Rabbitry contributors
  short_description: Return the public key of age, `age1…`, for a user's key of backups; "" for no key
  description: Return the public key of age, `age1…`, for a user's key of backups; "" for no key.
EXAMPLES: |
  {{ key | rabbitry.stack.backup_recipient(salt) }}
