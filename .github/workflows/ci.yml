# Not yet run: the same steps were run by .ci/run on a bare Debian 12 machine, GitHub's runners were never used.
name: ci
on: [push, pull_request]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  stack:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - run: ./inv up
      - run: ./inv smoke
      - name: Collect the logs
        if: failure() || cancelled()
        run: .ci/logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: stack
          path: .state/ci
          include-hidden-files: true
  everything:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      # The whole history: a test sets up the code of a released commit first.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      # The images of the test hosts are made from Debian's packages, so their signatures must be known.
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring mmdebstrap shellcheck
      # With micromamba `./inv lint` installs actionlint.
      - run: |
          conda create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba
          sudo install "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin
      - run: sudo bash .ci/run
      - name: Give the logs to the runner's user, who uploads them
        if: failure() || cancelled()
        run: sudo chown --recursive "$USER" .state
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: .state/ci
          include-hidden-files: true
