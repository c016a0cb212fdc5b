# Not yet run: no GitHub runner was at hand, nor any system of the family. Each row is a container with systemd as its
# init system. The row `vendor` needs the repository's variable RABBITMQ_VENDOR_URL: a mirror that RabbitMQ's page
# docs/install-rpm names, or one's own. SELinux is off in a container: what it needs is tested by unit tests only.
name: redhat
on: [workflow_dispatch, workflow_call]  # yamllint disable-line rule:truthy
permissions:
  contents: read
jobs:
  stack:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - {image: "rockylinux:9", packages: "epel-release python3.12", source: vendor}
          - {image: "almalinux:10", packages: "epel-release python3", source: vendor}
          - {image: "fedora:43", packages: python3, source: distribution}
          - {image: "fedora:45", packages: python3, source: distribution}
          - {image: "fedora:45", packages: python3, source: vendor}
    env:
      URL: ${{ vars.RABBITMQ_VENDOR_URL }}
      IN: docker exec -w /root/rabbitry host
    steps:
      - uses: actions/checkout@v5
      - name: Build a host
        run: |
          printf 'FROM %s\nRUN dnf install -y systemd git sudo procps-ng %s && dnf clean all\nCMD ["/sbin/init"]\n' \
            '${{ matrix.image }}' '${{ matrix.packages }}' | docker build -t host -
          docker run -d --name host --privileged --cgroupns=private --tmpfs /run --tmpfs /tmp:exec host
          docker cp . host:/root/rabbitry
      - if: matrix.source == 'vendor'
        run: |
          printf 'stack_rabbitmq_source: vendor\nstack_rabbitmq_vendor_url: "%s"\n' "$URL" >local.yml
          docker cp local.yml host:/root/rabbitry/inventory/group_vars/local.yml
          # The further keys that docs/hosts.md asks for.
          for key in erlang.E495BB49CC4BBE5B server.9F4587F226208342; do
            $IN rpm --import "https://github.com/rabbitmq/signing-keys/releases/download/3.0/cloudsmith.rabbitmq-$key.key"
          done
      - run: $IN ./inv up
      - run: $IN ./inv smoke
      - run: $IN ./inv up --full
      - run: $IN ./inv destroy --yes
      - name: Collect the logs
        if: failure() || cancelled()
        run: $IN .ci/logs && mkdir -p .state && docker cp host:/root/rabbitry/.state/ci .state/ci
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: redhat-${{ strategy.job-index }}
          path: .state/ci
          include-hidden-files: true
