# Deploys the main branch of a project to the hosts of its .rabbitry/prod.yml.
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
    steps:
      - uses: actions/checkout@v4
      - run: pipx install git+https://github.com/YOUR/rabbitry@v1.2.1
      - name: Write the ssh key
        env:
          KEY: ${{ secrets.SSH_KEY }}
        run: |
          umask 077
          mkdir -p ~/.ssh
          printf '%s\n' "$KEY" >~/.ssh/id_ed25519
      - run: rabbitry deploy --env prod
