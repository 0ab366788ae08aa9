name: package check
on: [pull_request, merge_group]
permissions: {contents: read}
jobs:
  check-packages:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
        with: {python-version: "3.14"}
%{build_step}
      - run: pip install --quiet "%{requirement}"
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with: {fetch-depth: 0, persist-credentials: false}
      - run: pkgupdate check --build --format github
