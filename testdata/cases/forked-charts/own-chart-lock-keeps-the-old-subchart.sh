#!/bin/bash
# A user expects: after a clean update, a forked chart's Chart.lock fits its Chart.yaml.
# Upstream keeps no lock in Git. The team ran `helm dependency update`, committed the lock, and ignores the archives.
# Upstream then raises the dependency. With the old lock, `helm dependency build` fails, and so does Argo CD.
# Flux takes the version in the lock, and silently deploys the old subchart. So the update renews the lock, or it stops.
# CONTROL=1 commits no lock.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
serve_cache
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\ndependencies:\n- name: cache\n  version: %s\n  repository: %s\n' "$1" "$2" "$CHARTS" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 2.0.0; workload Deployment relay > relay/templates/deployment.yaml; echo 'replicas: 1' > relay/values.yaml
release v1.4.0; chart 1.4.1 2.0.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; echo '*.tgz' > .gitignore
helm dependency update relay > "$W/log" 2>&1 || die "helm dependency update"
rm -r relay/charts; trigger || rm relay/Chart.lock
save fork
run update relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e Chart.lock -e 'dependency update' "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
record helm dependency build relay || fault "clean, but the lock no longer fits, and still has cache 2.0.0"
helm template relay relay | grep -q cache:2.0.1 || fault "clean, but the subchart is the old one"
exit 0
