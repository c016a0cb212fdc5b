# Written by `./inv render` from the function.
DOCUMENTATION:
  name: trusted_certificates
  author: The Rabbitry contributors
  short_description: The CAs that clients of the stack are to trust, as one PEM text
  description: The CAs that clients of the stack are to trust, as one PEM text.
EXAMPLES: |
  {{ secrets | rabbitry.stack.trusted_certificates(source=None, make=True) }}
