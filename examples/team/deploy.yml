# Brings the hosts of inventory/prod.yml to what the main branch says.
name: deploy
on: # yamllint disable-line rule:truthy
  push:
    branches: [main]
permissions:
  contents: read
# One after the other: two runs would be in each other's way on the hosts.
concurrency: deploy
jobs:
  prod:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      ANSIBLE_PRIVATE_KEY_FILE: /tmp/access/key
    steps:
      - uses: actions/checkout@v4
      - run: pipx install git+https://github.com/YOUR/rabbitry@v1.1.0
      - name: Write down how the hosts are entered
        env:
          KEY: ${{ secrets.SSH_KEY }}
          KNOWN: ${{ secrets.KNOWN_HOSTS }}
        run: |
          umask 077
          mkdir -p /tmp/access ~/.ssh
          printf '%s\n' "$KEY" >/tmp/access/key
          printf '%s\n' "$KNOWN" >>~/.ssh/known_hosts
      - run: rabbitry up --env prod
      - run: rabbitry smoke --env prod
