# Not yet run: no GitHub runner was at hand. The roles on other systems than Debian, which the shards of molecule have;
# they need a registry for their image (ubuntu:24.04, rockylinux:9, ...: tests/support/systems.py).
name: roles
on: [workflow_dispatch, workflow_call]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  others:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        platform: [ubuntu-24.04-systemd, ubuntu-26.04-systemd, rhel-9-systemd, rhel-10-systemd, fedora-systemd]
    steps:
      - uses: actions/checkout@v5
      - run: ./inv molecule --scenario default --platform ${{ matrix.platform }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.platform }}
          path: .state/molecule/*.log
          include-hidden-files: true
