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
      - uses: actions/checkout@v5
        with:
          # `deploy` looks for the running commit in the history.
          fetch-depth: 0
      - run: pipx install git+https://github.com/YOUR/rabbitry@v1.7.0
      - name: Write the ssh key
        env:
          KEY: ${{ secrets.SSH_KEY }}
        run: |
          umask 077
          mkdir -p ~/.ssh
          printf '%s\n' "$KEY" >~/.ssh/id_ed25519
      - name: Deploy, with the vault's password if the project has a vault
        env:
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
        run: |
          if [ -n "$VAULT_PASSWORD" ]; then
            export ANSIBLE_VAULT_PASSWORD_FILE=~/.vault-password
            (umask 077; printf '%s\n' "$VAULT_PASSWORD" >"$ANSIBLE_VAULT_PASSWORD_FILE")
          fi
          rabbitry deploy --env prod
