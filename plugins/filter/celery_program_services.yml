# Written by `./inv render` from the function.
DOCUMENTATION:
  name: celery_program_services
  author: The Rabbitry contributors
  short_description: Return the services of programs, named stack-program-<name>, or stack-program-<app>-<name>
  description: |-
    Return the services of programs, named stack-program-<name>, or stack-program-<app>-<name>.

    Each has the keys of `common`, and a command that begins with `launcher`.
EXAMPLES: |
  {{ programs | rabbitry.stack.celery_program_services(common, launcher, app, bind, run, longest_task)
      }}
