#!/bin/bash
# A user expects: an archive that Git ignores stops no update, since no deployer sees it. The team follows the manual:
# it does not commit `charts/`, and runs `helm dependency build` after each update. Upstream then raises the dependency,
# and its lock with it.
# CONTROL=1 deletes the download first, as in a fresh clone.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
serve_cache
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n- name: cache\n  version: %s\n  repository: %s\n' "$1" "$2" "$CHARTS" > relay/Chart.yaml; helm dependency update relay > "$W/log" 2>&1 || die "helm dependency update"; rm -r relay/charts; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 2.0.0; workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
release v1.4.0; chart 1.4.1 2.0.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; echo '*.tgz' > .gitignore; save fork
helm dependency build relay > "$W/log" 2>&1 || die "helm dependency build"
trigger || rm -r relay/charts
run update relay@v1.4.1 --fail-on-review || fault "an old download that Git ignores stops the update"
record helm dependency build relay || fault "the lock does not fit"
exit 0
