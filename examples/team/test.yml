# Runs an application's tests against the stack that it will meet, inside the job.
name: test
on: [push, pull_request] # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  stack:
    runs-on: ubuntu-24.04
    container: debian:13
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install -y git procps python3-venv
      - uses: actions/checkout@v5
      - run: python3 -m venv /opt/tool && /opt/tool/bin/pip install git+https://github.com/YOUR/rabbitry@v1.7.0
      - run: echo /opt/tool/bin >>"$GITHUB_PATH"
      # The folder is the application's own; the stack's is beside it.
      - run: mkdir /opt/stack && cd /opt/stack && rabbitry init && rabbitry new app ci --source "$GITHUB_WORKSPACE"
      - run: cd /opt/stack && rabbitry up --env ci
      - run: cd /opt/stack && rabbitry run --env ci -- python -m unittest discover
      - if: failure()
        run: cd /opt/stack && rabbitry logs --env ci && rabbitry doctor --env ci
