# Written by `./inv render` from the function.
DOCUMENTATION:
  name: process_environment
  author: The Rabbitry contributors
  short_description: 'The environment for an application''s processes: its own `variables`, Rabbitry''s defaults,
    and a PATH that begins with the virtual environment `venv`. `path` replaces the system''s PATH; `prefix` is
    Homebrew''s'
  description: |-
    The environment for an application's processes: its own `variables`, Rabbitry's defaults, and a PATH
    that begins with the virtual environment `venv`. `path` replaces the system's PATH; `prefix` is
    Homebrew's.

    The programs of the virtual environment `venv` are first on PATH. They are followed by the PATH among the
    `variables`, or else by `path`, or else by the system's, which on a Mac begins at Homebrew's `prefix`.
EXAMPLES: |
  {{ variables | rabbitry.stack.process_environment(venv, prefix='', path='') }}
