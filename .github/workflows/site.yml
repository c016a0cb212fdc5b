# Not yet run on GitHub. In the repository's settings, the source of Pages must be "GitHub Actions".
name: site
on:  # yamllint disable-line rule:truthy
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency: site
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - run: .ci/site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: .ansible/site/html
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
