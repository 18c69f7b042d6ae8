site_name: zab
site_description: Locks, jobs, queues and a replicated log for Java services
# hooks.py replaces this folder's files with those that the README links to, and derives the navigation.
docs_dir: ../docs
site_dir: ../target/site
hooks: [hooks.py]
use_directory_urls: false
strict: true
validation:
  anchors: warn
  unrecognized_links: warn
  omitted_files: ignore
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.footer, content.code.copy, search.highlight]
extra_css: [site/tables.css]
extra_javascript: [mermaid/dist/mermaid.min.js]
markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
