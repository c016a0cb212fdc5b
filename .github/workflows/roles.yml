# Not yet run: no GitHub runner was at hand. The Debian rows are what ./inv test --suite molecule runs elsewhere; the
# others need a registry for their image (ubuntu:24.04, rockylinux:9, ...: tests/support/systems.py) and never ran.
name: roles
on: [workflow_dispatch]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  debian:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - run: ./inv test --suite molecule
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: debian
          path: .state/molecule/*.log
          include-hidden-files: true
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
