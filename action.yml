name: pkgupdate
description: Reports updates of configuration packages, and can open pull requests for them.
inputs:
  packages:
    description: One FOLDER or FOLDER@REF per line. By default, all packages that have an upstream.
    default: ""
  range:
    description: >-
      The allowed versions for packages at a tag (latest, minor, patch or a constraint such as ^1).
      Branches and moving tags such as v1 are always followed. With kptfile, only packages whose
      Kptfile ref differs from their lock are updated. By default, the range in each package's
      policy, or else latest.
    default: ""
  branch:
    description: If given, this branch gets one commit for each package that has an update, and is pushed.
    default: ""
  pull-requests:
    description: >-
      none, one (for the branch), each (one per package, from the branch BRANCH-PACKAGE) or release
      (one per release and stage).
    default: none
  on-conflict:
    description: How to settle collisions (rules, upstream, local or fail). By default, as the policy says.
    default: ""
  fail-on-warning:
    description: If true, a package whose update has a warning is skipped, and the job fails.
    default: ""
  auto-merge:
    description: >-
      If true, merge, squash or rebase, the host merges pull requests with the verdict clean once
      their required checks pass.
    default: ""
  verdict:
    description: >-
      strict also asks for a review of minor versions, changes that are not routine, and warnings in
      release notes. By default, as each package's policy says.
    default: ""
  minimum-release-age:
    description: How old a release must be before it is proposed, such as 12h or 3d.
    default: ""
  dashboard:
    description: If true, one issue shows what needs a person. The token needs write access to issues.
    default: ""
  token:
    description: The token for opening pull requests. With the default token, their workflows wait for a person's approval.
    default: ${{ github.token }}
  version:
    description: The requirement that pip installs. By default, this action's own version.
    default: ""
outputs:
  updates:
    description: The packages that have an update, one per line.
    value: ${{ steps.update.outputs.updates }}
runs:
  using: composite
  steps:
    - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
      with:
        python-version: "3.14" # the extra `rules` has no build for a newer version
    - name: Install pkgupdate
      shell: bash
      env:
        WANTED: ${{ inputs.version }}
      run: |
        python -m pip install --quiet -- "${WANTED:-$GITHUB_ACTION_PATH}"
        # The installed version satisfies this, so pip only adds what policy rules and scripts need.
        python -m pip install --quiet "pkgupdate[rules,starlark]"
    - name: Check the version of pkgupdate
      shell: bash
      run: |
        case $(pkgupdate --version) in "pkgupdate 0."[0-9].*)
          echo "::error::This action needs pkgupdate 0.10 or newer. In the job $GITHUB_JOB, raise or remove the input 'version'."
          exit 1
        esac
    - name: Find the programs that the packages need
      id: missing
      shell: bash
      run: |
        need() { if ! command -v "$1" && git grep -qE "$2" -- '*Kptfile' '*Kptfile.*'; then echo "$1=true" >>"$GITHUB_OUTPUT"; fi; }
        need helm 'pkgupdate.dev/type: .?helm'
        if ! command -v helm; then  # an update renders a forked chart
          while IFS= read -r -d '' kptfile; do
            if [ -n "$(git -C "./${kptfile%Kptfile}" ls-files Chart.yaml '*/Chart.yaml')" ]; then echo helm=true >>"$GITHUB_OUTPUT"; break; fi
          done < <(git ls-files -z Kptfile '*/Kptfile')
        fi
        need oras 'pkgupdate.dev/source: .?oci://'
    - uses: azure/setup-helm@9bc31f4ebc9c6b171d7bfbaa5d006ae7abdb4310 # v5.0.1
      if: steps.missing.outputs.helm
    - uses: oras-project/setup-oras@38de303aac69abb66f3e6255b7198bff35f323e3 # v2.0.0
      if: steps.missing.outputs.oras
    - name: Update packages
      id: update
      shell: bash
      env:
        PACKAGES: ${{ inputs.packages }}
        RANGE: ${{ inputs.range }}
        BRANCH: ${{ inputs.branch }}
        REQUESTS: ${{ inputs.pull-requests }}
        AUTO_MERGE: ${{ inputs.auto-merge }}
        MINIMUM_AGE: ${{ inputs.minimum-release-age }}
        DASHBOARD: ${{ inputs.dashboard }}
        PKGUPDATE_ON_CONFLICT: ${{ inputs.on-conflict }}
        PKGUPDATE_FAIL_ON_WARNING: ${{ inputs.fail-on-warning }}
        PKGUPDATE_VERDICT: ${{ inputs.verdict }}
        GH_TOKEN: ${{ inputs.token }}
      run: >-
        pkgupdate bot
        --range="$RANGE" --branch="$BRANCH" --requests="$REQUESTS"
        --auto-merge="$AUTO_MERGE" --minimum-release-age="$MINIMUM_AGE"
        $(case "$DASHBOARD" in [Tt]rue | TRUE) echo --dashboard ;; esac) -- "$PACKAGES"
