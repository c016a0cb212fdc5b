# GitHub's runners that are newer than the pinned actionlint.
self-hosted-runner:
  labels: [ubuntu-26.04]
