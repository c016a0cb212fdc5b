# Written by `./inv render` from the function.
DOCUMENTATION:
  name: system_packages
  author: The Rabbitry contributors
  short_description: Return what an application's system packages are called on a `family` of systems, as in `os_family`
  description: |-
    Return what an application's system packages are called on a `family` of systems, as in `os_family`.

    Debian's names of common libraries are translated, and other names stay. A name that begins with `apt:`,
    `dnf:` or `brew:` is for that package manager alone, and is not translated. `release` is the
    system's major version.
EXAMPLES: |
  {{ names | rabbitry.stack.system_packages(family='Debian', release='') }}
