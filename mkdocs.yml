# The site of docs/: `pip install .[docs]`, then `mkdocs serve` or `scripts/docs`.
site_name: pkgupdate
site_description: Update forked Kubernetes configuration packages from upstream without losing local changes
docs_dir: docs
site_dir: site
strict: true
theme:
  name: material
  font: false
  features:
    - content.code.copy
    - navigation.indexes
    - navigation.top
    - search.highlight
    - toc.follow
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Light}
markdown_extensions:
  - admonition
  - attr_list
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences
extra_css: [site.css]
validation:
  anchors: warn
  unrecognized_links: warn
nav:
  - Home: index.md
  - First minutes: first-minutes.md
  - Adopting a copy: adopt.md
  - Generators, URLs, charts and OCI: sources.md
  - Coming from kpt: coming-from-kpt.md
  - Guide:
      - Merge rules: merge-rules.md
      - Matching: matching.md
      - Settings and policy: policy.md
      - Warnings: warnings.md
      - Walking and replaying: history.md
      - Blame and provenance: provenance.md
      - Review in a browser: review.md
      - CI recipes: ci.md
      - Fleets of forks: fleet.md
      - In Git: git.md
      - The KRM function: krm-function.md
      - Patches and matching: patches.md
      - Merging as kpt merges: kpt-compat.md
  - Reference:
      - Glossary: glossary.md
      - The command line: cli.md
      - The Python API: api.md
      - Errors and exit codes: errors.md
      - Decisions and reports: decision-format.md
      - JSON output: json.md
      - Changelog: changelog.md
  - Inside:
      - Architecture: architecture.md
      - Performance: performance.md
      - What 100,000 forks take: fleet-size.md
      - Security: security.md
      - Decisions:
          - Decisions carry the edits: decisions/0001-decisions-carry-edits.md
          - Splice, do not dump: decisions/0002-splice-do-not-dump.md
          - Atomic lists: decisions/0003-atomic-lists.md
          - Who wins a collision: decisions/0004-on-conflict.md
          - Forked copies: decisions/0005-forked-copies.md
          - No Windows: decisions/0006-no-windows.md
          - State in branches: decisions/0007-state-in-branches.md
