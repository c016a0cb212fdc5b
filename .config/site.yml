# Zensical's settings. .ci/site adds the navigation, and builds in .ansible/site.
site_name: Rabbitry
docs_dir: pages
site_dir: html
extra_css: [site.css]
extra_javascript: [site.js]
# Zensical's own search cannot prefer the guides, so .config/site/main.html has Pagefind.
plugins:
  - search: {enabled: false}
theme:
  custom_dir: theme
  # The stock fonts would be loaded from Google.
  font: false
  features:
    - content.code.copy
    - navigation.footer
    - navigation.indexes
    - navigation.prune
    - navigation.sections
    - navigation.tabs
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
# Only what GitHub shows too. The default ones would read `$`, `^` and `{…}` as markup.
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
