# The settings of MkDocs. make_site.py adds the folders and the navigation.
site_name: Perch
use_directory_urls: false # a browser can open the files without a server
strict: true
theme:
  name: material
  font: false # the default fonts come from the internet
  palette: {primary: blue grey, accent: indigo}
  features: [navigation.tabs, navigation.indexes, navigation.top, search.highlight]
extra: {generator: false}
extra_css: [site.css]
markdown_extensions:
  tables: {}
  sane_lists: {}
  pymdownx.superfences: {}
  toc: {permalink: true, toc_depth: 3}
plugins:
  search:
    separator: '[\s\-,:=/()"`]+|\.(?!\d)'
  mkdocstrings:
    handlers:
      python:
        options:
          show_root_heading: true
          show_root_full_path: false
          show_source: false
          show_if_no_docstring: true
          separate_signature: true
          show_signature_annotations: true
          merge_init_into_class: true
          members_order: source
          filters: ["!^_", "^__init__$"]
