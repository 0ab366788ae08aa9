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
  - Start: first-minutes.md
  - Adopt a copy: adopt.md
  - Customise by rule: customize.md
  - Unattended updates: unattended.md
  - Staging and production: stages.md
  - Working with the bot: everyday.md
  - Upgraded by hand: by-hand.md
  - What a package owns: ownership.md
  - Troubleshooting: troubleshooting.md
  - More guides:
      - Charts, URLs and OCI artifacts: sources.md
      - Overlays, Flux and Argo CD: overlays.md
      - Patches and drift: patches.md
      - Settings and protections: policy.md
      - Review in a browser: review.md
      - Blame a value: provenance.md
      - Walk and replay history: history.md
      - Git hooks and merge driver: git.md
      - CI recipes: ci.md
      - Update a fleet: fleet.md
      - Publish a package: authors.md
      - KRM function: krm-function.md
      - Switch from kpt: coming-from-kpt.md
  - Reference:
      - Glossary: glossary.md
      - Commands: cli.md
      - Finding and following copies: adoption-rules.md
      - The bot: bot.md
      - Release notes: release-notes.md
      - Merge rules: merge-rules.md
      - Matching: matching.md
      - Warnings: warnings.md
      - The verdict: verdict.md
      - New privileges: privileges.md
      - Pipelines: pipeline.md
      - Compatibility with kpt: kpt-compat.md
      - Security: security.md
      - Errors and exit codes: errors.md
      - Python API: api.md
      - JSON output: json.md
      - Decision format: decision-format.md
      - Changelog: changelog.md
  - For contributors:
      - Architecture: architecture.md
      - Performance: performance.md
      - Measurements: measurements.md
      - Decisions:
          - Decisions carry the edits: decisions/0001-decisions-carry-edits.md
          - Splice, do not dump: decisions/0002-splice-do-not-dump.md
          - Atomic lists: decisions/0003-atomic-lists.md
          - Who wins a collision: decisions/0004-on-conflict.md
          - Forked workers: decisions/0005-forked-copies.md
          - No Windows: decisions/0006-no-windows.md
          - State in branches: decisions/0007-state-in-branches.md
          - Stages and tables: decisions/0008-stages-and-tables.md
          - Libraries: decisions/0009-libraries.md
