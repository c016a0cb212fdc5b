# Not yet run: no Mac was at hand. tests/macos runs the same steps against stand-ins and says what they cannot show.
name: macos
on: [workflow_dispatch, workflow_call]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, macos-26]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: ./inv test --suite unit
  stack:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, macos-26]
        celery: ["5.7"]
        include:
          - {runner: macos-26, celery: "5.6"}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      # The runner's user may use sudo without a password; nothing here does.
      - if: matrix.celery == '5.6'
        run: |
          printf 'stack_celery_set: "5.6"\n' >inventory/group_vars/local.yml
      - run: ./inv up --check
      - run: ./inv up
      - run: ./inv smoke
      - name: A second run changes nothing
        run: |
          ./inv up --full
          grep -E 'changed=0 ' "$(find .state/local/log -name '*-site.log' | sort | tail -n 1)"
      - run: ./inv status
      - name: The property lists are valid and loaded
        run: |
          plutil -lint ~/Library/LaunchAgents/rabbitry.*.plist
          launchctl print "gui/$(id -u)/rabbitry.stack-beat" || launchctl print "user/$(id -u)/rabbitry.stack-beat"
          brew services info --json rabbitmq redis
      - name: A killed worker comes back
        run: |
          job=$(id -u)/rabbitry.stack-worker-default
          launchctl kill KILL "gui/$job" || launchctl kill KILL "user/$job"
          sleep 15
          ./inv smoke
      - name: No service names a version of a keg
        run: |
          if grep /Cellar/ ~/Library/LaunchAgents/rabbitry.*.plist; then exit 1; fi
          if grep /Cellar/ "$(brew --prefix)"/var/rabbitry/venv/pyvenv.cfg; then exit 1; fi
      - run: ./inv restart
      - name: Nothing listens after down
        run: |
          ./inv down
          # lsof ends with 1 unless it finds every port, so its output decides.
          if lsof -nP -iTCP:5672 -iTCP:6379 -iTCP:5555 -iTCP:4369 -sTCP:LISTEN | grep .; then exit 1; fi
      - run: ./inv up
      - run: ./inv destroy --yes
      - name: Nothing of ours is left
        run: |
          if find ~/Library/LaunchAgents -name '*rabbitry*' | grep .; then exit 1; fi
          if find "$(brew --prefix)/etc" "$(brew --prefix)/var" -maxdepth 3 -name '*rabbitry*' | grep .; then exit 1; fi
      - name: Collect the logs
        if: failure() || cancelled()
        run: .ci/logs
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}-celery-${{ matrix.celery }}
          path: .state/ci
          include-hidden-files: true
