name: package updates
on:
  schedule: [{cron: "17 6 * * *"}]
  push: {branches: [%{default_branch}], paths: ["**/Kptfile*"]}
  workflow_dispatch:
permissions: {contents: read}
concurrency: package-updates
jobs:
  update-packages:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
        with: {python-version: "3.14"}
%{program_steps}
      - run: pip install --quiet "%{requirement}"
      # The bot pushes with the stored token, so everything is installed before this step.
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with: # zizmor: ignore[artipacked]
          token: ${{ secrets.UPDATE_TOKEN }}
      - run: pkgupdate bot --branch package-updates --requests release --auto-merge squash --dashboard
        env:
          GH_TOKEN: ${{ secrets.UPDATE_TOKEN }}
          GH_COM_TOKEN: ${{ secrets.GH_COM_TOKEN }}
