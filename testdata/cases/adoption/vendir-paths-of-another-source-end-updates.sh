#!/bin/bash
# A user expects: an adopted chart takes upstream's next release.
# vendir wrote it in two steps: Git to vendor/, and then a `directory` entry that selects some of those files.
# The patterns of that entry start at vendor/relay, and not at the top of upstream's repository.
# CONTROL=1 gives the second entry no `includePaths`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\n' "$1" > charts/relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p charts/relay/templates; chart 1.0.0; echo 'replicas: 1' > charts/relay/values.yaml
workload Deployment relay > charts/relay/templates/relay.yaml; workload Deployment queue > charts/relay/templates/queue.yaml; release v1.0.0
chart 1.0.1; sed -i s/1.0.0/1.0.1/ charts/relay/templates/relay.yaml; release v1.0.1
cd "$W"; team; mkdir -p helm/relay; echo /vendor > .gitignore
git -C "$W/app" archive v1.0.0 charts/relay | tar x --strip-components=2 -C helm/relay || die copy
printf 'apiVersion: vendir.k14s.io/v1alpha1\nkind: Config\ndirectories:\n- path: vendor\n  contents:\n  - path: relay\n    git:\n      url: %s\n      ref: v1.0.0\n    includePaths:\n    - charts/relay/**/*\n    newRootPath: charts/relay\n- path: helm/relay\n  contents:\n  - path: .\n    directory:\n      path: vendor/relay\n' "$U/app.git" > vendir.yml
trigger && printf '    includePaths:\n    - Chart.yaml\n    - values.yaml\n    - templates/**/*\n' >> vendir.yml
save copy
run adopt helm/relay "$U/app.git/charts/relay@v1.0.0" || fault "the copy is not adopted"
git rm -q vendir.yml; save adopted
run update helm/relay@v1.0.1 --fail-on-review || fault "the update fails or stops"
grep -q relay:1.0.1 helm/relay/templates/relay.yaml || fault "clean, but the new image is missing"
exit 0
