# `make site` builds the manual as a site. It loads nothing from other hosts. The navigation is the list in docs/README.md.
site_name: Strom
docs_dir: ../../docs
site_dir: ../../.build-site/html
strict: true
hooks: [hooks.py]
exclude_docs: |
  strom.1
  /internals/
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue}
extra_css: [site.css]
extra:
  generator: false
plugins:
  - search:
      separator: '[\s\-,:=/()"`]+|\.(?!\d)'
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors are those of GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
