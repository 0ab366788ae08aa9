name: check
on: [push]
jobs:
  test:
    runs-on: ubuntu-22.04
    steps:
      - run: make test
