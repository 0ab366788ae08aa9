# The stages of .ci/run, on every push to main and pull request. Each week and before a release,
# with all seeds. Each week also with kpt's latest release.
name: checks
on:
  push:
    branches: [main]
  pull_request:
  schedule: [{cron: "23 3 * * 0"}]
  workflow_call:
permissions: {}
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          - {stages: lint types workflows docs package}
          - {stages: tests, part: 1}
          - {stages: tests, part: 2}
          - {stages: tests, part: 3}
          - {stages: newer-tests}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with:
          python-version-file: .python-version
      - name: Install kpt and micromamba
        if: endsWith(matrix.stages, 'tests')
        run: |
          gh release download v1.0.0-beta.56 --repo kptdev/kpt \
            --pattern kpt_linux_amd64 --output "$RUNNER_TEMP/kpt"
          gh release download --repo mamba-org/micromamba-releases \
            --pattern micromamba-linux-64 --output "$RUNNER_TEMP/micromamba"
          sudo install "$RUNNER_TEMP/kpt" "$RUNNER_TEMP/micromamba" /usr/local/bin
        env:
          GH_TOKEN: ${{ github.token }}
      - run: .ci/run $FULL $SHARD $STAGES
        env:
          FULL: ${{ (github.event_name == 'schedule' || github.ref_type == 'tag') && 'full' || '' }}
          SHARD: ${{ matrix.part && format('--shard {0}/3', matrix.part) || '' }}
          COVERAGE: "yes"
          STAGES: ${{ matrix.stages }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: matrix.part
        with:
          name: coverage-part-${{ matrix.part }}
          path: coverage-parts
          if-no-files-found: error
          overwrite: true # a job may be run again

  latest-kpt:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with:
          python-version-file: .python-version
      - name: Install kpt's latest release, and micromamba
        run: |
          tag=$(gh release list --repo kptdev/kpt --exclude-drafts --json tagName \
            --jq '[.[].tagName | select(startswith("v"))][0]')
          gh release download "$tag" --repo kptdev/kpt \
            --pattern kpt_linux_amd64 --output "$RUNNER_TEMP/kpt"
          gh release download --repo mamba-org/micromamba-releases \
            --pattern micromamba-linux-64 --output "$RUNNER_TEMP/micromamba"
          sudo install "$RUNNER_TEMP/kpt" "$RUNNER_TEMP/micromamba" /usr/local/bin
        env:
          GH_TOKEN: ${{ github.token }}
      - run: .ci/run tests

  coverage:
    needs: check
    if: ${{ !cancelled() }} # a skipped job would satisfy a branch's required checks
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with:
          python-version-file: .python-version
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          pattern: coverage-part-*
          merge-multiple: true
          path: coverage-parts
      - run: .ci/run coverage
