# Written by `./inv render` from the function.
DOCUMENTATION:
  name: flower_config
  author: The Rabbitry contributors
  short_description: Return the text of flowerconfig.py
  description: |-
    Return the text of flowerconfig.py.

    `database` is the file in which Flower saves its tasks, "" for none; `url_prefix` is the path of its pages
    behind a reverse proxy, "" for /. `certificate` is the path of the pages' certificate and key without
    their endings, "" for plain HTTP; `ca_file` has the CAs that the broker's API is trusted by.
    With `task_events` Flower tells all workers every five seconds to send events of tasks.
    With `metrics_login` the page /metrics asks for the password.

    Raises ValueError for a name or password that is empty or not ASCII, and for a colon in the name.
EXAMPLES: |
  {{ port | rabbitry.stack.flower_config(bind, user_name, password, database='', broker_api='',
      broker_api_user='', broker_api_password='', url_prefix='', certificate='', ca_file='',
      task_events=True, metrics_login=False) }}
