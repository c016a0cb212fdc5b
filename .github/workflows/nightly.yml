# Not yet run: no GitHub runner was at hand. All tests, the long ones too; the slowest suites only on Sundays.
name: nightly
on:  # yamllint disable-line rule:truthy
  workflow_dispatch:
  schedule:
    - cron: "23 1 * * 1-6"
    - cron: "23 1 * * 0"
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        shell: bash
        env:
          LEFT_OUT: ${{ github.event.schedule == '23 1 * * 1-6' && 'ci|cluster|faults|interrupted|molecule' || 'ci' }}
        run: |
          shards=$(./inv test --shard list | grep -vE "^($LEFT_OUT)(-|$)" | jq --raw-input . | jq --slurp --compact-output .)
          echo "shards=$shards" >>"$GITHUB_OUTPUT"
  shard:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 75  # a group takes at most 30 on the recorded machine, and a runner may be half as fast
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring mmdebstrap
      # With micromamba the tests also take servers and a Python from conda-forge.
      - run: |
          conda create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/mamba" micromamba
          sudo install "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin
      - run: sudo ./inv test --shard ${{ matrix.shard }}
  newest-ansible:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: python:3.14
    strategy:
      fail-fast: false
      matrix:
        part: [stack, tests]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - run: git config --global safe.directory '*' && ./inv test --shard list
      - name: Take the newest ansible-core in place of the locked one
        run: .venv/bin/uv pip install --upgrade-package ansible-core ansible-core && .venv/bin/ansible --version
      - if: matrix.part == 'stack'
        run: apt-get update && ./inv up && ./inv smoke
      - if: matrix.part == 'tests'
        run: ./inv test --suite unit
      - name: Collect the logs
        if: failure() || cancelled()
        run: .ci/logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: newest-ansible-${{ matrix.part }}
          path: .state/ci
          include-hidden-files: true
  macos:
    uses: ./.github/workflows/macos.yml
  ubuntu:
    uses: ./.github/workflows/ubuntu.yml
  redhat:
    uses: ./.github/workflows/redhat.yml
  roles:
    uses: ./.github/workflows/roles.yml
