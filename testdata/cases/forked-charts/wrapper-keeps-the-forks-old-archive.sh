#!/bin/bash
# A user expects: a clean update of a fork reaches the chart that wraps it.
# The wrapper accepts any 1.x of the fork, through `file://`, and the team commits the archive that
# `helm dependency update` packs. Helm, Argo CD and Flux then use that archive, and never read the fork's folder.
# So the update packs it again, or it stops.
# CONTROL=1 commits neither the archive nor the lock.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" forks/relay; mkdir -p apps/mail
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n- name: relay\n  version: 1.x\n  repository: file://../../forks/relay\n' > apps/mail/Chart.yaml
helm dependency update apps/mail > "$W/log" 2>&1 || die "helm dependency update"
trigger || rm -r apps/mail/charts apps/mail/Chart.lock
save fork
run update forks/relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e apps/mail/ -e 'dependency update' "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the wrapper's files"
# As Argo CD does: build the dependencies only if one is missing.
helm template mail apps/mail > "$W/render" 2>&1 || { record helm dependency build apps/mail; helm template mail apps/mail > "$W/render" 2>&1; }
grep -q relay:3.4.1 "$W/render" || fault "clean, but the wrapper still deploys the old image"
exit 0
