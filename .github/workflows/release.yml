# A tag v1.2.3 publishes that version: a GitHub release, the Python package and the image.
name: release
on:
  push:
    tags: ["v*"]
permissions: {}
concurrency: release
jobs:
  checks:
    uses: ./.github/workflows/checks.yml # zizmor: ignore[self-repository] the same commit
    permissions:
      contents: read

  build:
    needs: checks
    runs-on: ubuntu-latest
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with:
          python-version-file: .python-version
      - run: scripts/release "$GITHUB_REF_NAME"
      - run: scripts/smoke-wheel
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: dist
          path: dist
          if-no-files-found: error

  files:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: dist
          path: dist
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  pypi:
    needs: build
    runs-on: ubuntu-latest
    environment: pypi
    permissions:
      id-token: write # for PyPI trusted publishing, which needs no password
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: dist
          path: dist
      - run: mkdir upload && mv dist/*.whl dist/*.tar.gz upload/
      - uses: pypa/gh-action-pypi-publish@76f52bc884231f62b9a034ebfe128415bbaabdfc # v1.12.4
        with:
          packages-dir: upload

  image:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - name: Install kpt
        run: |
          gh release download v1.0.0-beta.56 --repo kptdev/kpt \
            --pattern kpt_linux_amd64 --output "$RUNNER_TEMP/kpt"
          sudo install "$RUNNER_TEMP/kpt" /usr/local/bin
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Run the image under kpt
        run: |
          docker buildx create --use
          docker buildx build --load --tag localhost/pkgupdate .
          scripts/smoke-image localhost/pkgupdate
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - name: Push it, from the builder's cache of the layers that were just run
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          docker buildx build --push --sbom=true --provenance=true \
            --tag "$image:$GITHUB_REF_NAME" --tag "$image:latest" .
