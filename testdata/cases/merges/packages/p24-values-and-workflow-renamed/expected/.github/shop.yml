name: check
on: [push]
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - run: make check
