name: package check
on: [pull_request, merge_group]
permissions: {contents: read}
jobs:
  check-packages:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-python@v6
        with: {python-version: "3.13"}
%{build_step}
      - run: pip install --quiet "%{requirement}"
      - run: pkgupdate check%{build_option} --format github
