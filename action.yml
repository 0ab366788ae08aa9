name: pkgupdate
description: Shows what updating configuration packages would bring, and can open pull requests with it.
inputs:
  packages:
    description: Folders of packages, one a line, or FOLDER@REF; by default all packages that follow an upstream.
    default: ""
  range:
    description: >-
      How far packages go that are at a tag. latest, minor, patch or a constraint such as ^1. Packages
      that follow a branch, or a tag that moves like v1, go on with it. With kptfile, only those are updated whose Kptfile names another
      ref than the one that was fetched, and go there.
    default: latest
  branch:
    description: If given, this branch gets one commit for each package that has an update, and is pushed.
    default: ""
  pull-requests:
    description: >-
      none, one (for the branch) or each (one for each package, from branches of their own whose names
      begin with that of the branch).
    default: none
  on-conflict:
    description: Who wins a collision (rules, upstream, local or fail).
    default: rules
  fail-on-warning:
    description: If true, a package whose update has a warning is left out, and the job fails.
    default: ""
  token:
    description: What opens pull requests. With the default one, they start no workflows.
    default: ${{ github.token }}
  version:
    description: What pip installs; by default the version that this action comes with.
    default: ""
outputs:
  updates:
    description: The packages that have an update, one a line.
    value: ${{ steps.update.outputs.updates }}
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v6
      with:
        python-version: "3.x"
    - name: Install pkgupdate
      shell: bash
      env:
        WANTED: ${{ inputs.version }}
      run: python -m pip install --quiet -- "${WANTED:-$GITHUB_ACTION_PATH}"
    - name: Update packages
      id: update
      shell: bash
      env:
        PACKAGES: ${{ inputs.packages }}
        RANGE: ${{ inputs.range }}
        BRANCH: ${{ inputs.branch }}
        REQUESTS: ${{ inputs.pull-requests }}
        PKGUPDATE_ON_CONFLICT: ${{ inputs.on-conflict }}
        PKGUPDATE_FAIL_ON_WARNING: ${{ inputs.fail-on-warning }}
        GH_TOKEN: ${{ inputs.token }}
      run: >-
        python "$GITHUB_ACTION_PATH/tools/update_packages.py"
        --range="$RANGE" --branch="$BRANCH" --requests="$REQUESTS" -- "$PACKAGES"
