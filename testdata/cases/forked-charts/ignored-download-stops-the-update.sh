#!/bin/bash
# A user expects: an archive that Git ignores stops no update, since no deployer sees it. The team follows the manual:
# it does not commit `charts/`, and runs `helm dependency build` after each update. Upstream then raises the dependency,
# and its lock with it.
# CONTROL=1 deletes the download first, as in a fresh clone.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
# A chart repository on loopback, with the chart `cache` in two versions.
mkdir -p served cache/templates; workload Deployment cache | sed 's|:1.0.0|:{{ .Chart.Version }}|' > cache/templates/deployment.yaml
for v in 2.0.0 2.0.1; do printf 'apiVersion: v2\nname: cache\nversion: %s\n' $v > cache/Chart.yaml; helm package cache -d served > log 2>&1 || die "helm package"; done
python3 -u -m http.server --bind 127.0.0.1 --directory served 0 > server.log 2>&1 & S="$S $!"
for _ in $(seq 100); do grep -q port server.log && break; sleep 0.1; done
CHARTS=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\).*/\1/p' server.log)
{ helm repo index served --url "$CHARTS" && helm repo add acme "$CHARTS"; } > log 2>&1 || die "the chart repository"
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n- name: cache\n  version: %s\n  repository: %s\n' "$1" "$2" "$CHARTS" > relay/Chart.yaml; helm dependency update relay > "$W/log" 2>&1 || die "helm dependency update"; rm -r relay/charts; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 2.0.0; workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
release v1.4.0; chart 1.4.1 2.0.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; echo '*.tgz' > .gitignore; save fork
helm dependency build relay > "$W/log" 2>&1 || die "helm dependency build"
trigger || rm -r relay/charts
run update relay@v1.4.1 --fail-on-review || fault "an old download that Git ignores stops the update"
record helm dependency build relay || fault "the lock does not fit"
exit 0
