name: package updates
on:
  schedule: [{cron: "17 6 * * *"}]
  push: {branches: [%{default_branch}], paths: ["**/Kptfile"]}
  workflow_dispatch:
permissions: {contents: read}
concurrency: package-updates
jobs:
  update-packages:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          token: ${{ secrets.UPDATE_TOKEN }}
      - uses: actions/setup-python@v6
        with: {python-version: "3.13"}
%{program_steps}
      - run: pip install --quiet "%{requirement}"
      - run: pkgupdate bot --branch package-updates --requests each --auto-merge squash --dashboard
        env:
          GH_TOKEN: ${{ secrets.UPDATE_TOKEN }}
          GH_COM_TOKEN: ${{ secrets.GH_COM_TOKEN }}
