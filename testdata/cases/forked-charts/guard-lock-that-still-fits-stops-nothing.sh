#!/bin/bash
# What must hold: the team's own Chart.lock stops no update that leaves the dependencies alone.
# Nor does a lock that Git ignores, since no deployer sees it.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
serve_cache
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n- name: cache\n  version: %s\n  repository: %s\n' "$1" "$2" "$CHARTS" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 2.0.0; workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
release v1.4.0; chart 1.4.1 2.0.0; release v1.4.1; chart 1.4.2 2.0.1; release v1.4.2
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; echo '*.tgz' > .gitignore
helm dependency update relay > "$W/log" 2>&1 || die "helm dependency update"
rm -r relay/charts; save fork
run update relay@v1.4.1 --fail-on-review || fault "a lock that still fits stops the update"
git rm -q --cached relay/Chart.lock; echo Chart.lock >> .gitignore; save ignored
run update relay@v1.4.2 --fail-on-review || fault "an ignored lock stops the update"
exit 0
