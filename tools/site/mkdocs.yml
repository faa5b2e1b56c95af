# Run tools/site/build.sh, which first collects the pages in docs_dir.
site_name: Braid
docs_dir: ../../target/manual-source
site_dir: ../../target/manual
strict: true

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
not_in_nav: |
  /tests/

hooks: [navigation.py]
plugins:
  - search:
      # Splits configuration keys and metric names into their words.
      separator: '[\s\-._,:=/()`"]+'
  - offline

# Without these two settings, pages would load the search shim and fonts from the internet.
extra:
  polyfills: [assets/iframe-worker.js]
theme:
  font: false
  name: material
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.magiclink
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
