# Written by `./inv render` from the function.
DOCUMENTATION:
  name: certificate_files
  author: The Rabbitry contributors
  short_description: '(Deprecated) Return the arguments with which the module `place` writes a certificate''s files
    on a host: PATH.crt, PATH-ca.crt, and PATH.key, which only `user` can read'
  description: |-
    Return the arguments with which the module `place` writes a certificate's files on a host: PATH.crt,
    PATH-ca.crt, and PATH.key, which only `user` can read.

    The key comes first: a server that reads the files meanwhile keeps what it has. [] without a certificate.

    Deprecated: no role or playbook of the collection uses this filter. It stays for those of users.
EXAMPLES: |
  {{ certificate | rabbitry.stack.certificate_files(path, user, group) }}
