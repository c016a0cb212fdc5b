# Not yet run: no GitHub runner was at hand. The row `vendor` needs the repository's variable RABBITMQ_VENDOR_URL: a
# mirror that RabbitMQ's page docs/install-debian names, or one's own.
name: ubuntu
on: [workflow_dispatch, workflow_call]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  stack:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, source: distribution}
          - {runner: ubuntu-24.04, source: vendor}
          - {runner: ubuntu-26.04, source: distribution}
    env:
      URL: ${{ vars.RABBITMQ_VENDOR_URL }}
    steps:
      - uses: actions/checkout@v5
      - run: sudo apt-get update
      - if: matrix.source == 'vendor'
        run: |
          printf 'stack_rabbitmq_source: vendor\nstack_rabbitmq_vendor_url: "%s"\n' "$URL" >inventory/group_vars/local.yml
      - run: ./inv up
      - run: ./inv smoke
      - run: ./inv up --full
      - run: ./inv destroy --yes
      - name: Collect the logs
        if: failure() || cancelled()
        run: .ci/logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}-${{ matrix.source }}
          path: .state/ci
          include-hidden-files: true
