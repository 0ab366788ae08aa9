#!/bin/bash
# A user expects: after a clean update, the chart that wraps the fork can still be deployed.
# The wrapper accepts any 1.x of the fork, through `file://`, and its Chart.lock is committed.
# Argo CD runs `helm dependency build`, and Flux reads the lock too. Both want the very version in the lock.
# So the update renews the lock, or it stops.
# CONTROL=1 commits no lock.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" forks/relay; mkdir -p apps/mail; echo '*.tgz' > .gitignore
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n- name: relay\n  version: 1.x\n  repository: file://../../forks/relay\n' > apps/mail/Chart.yaml
helm dependency update apps/mail > "$W/log" 2>&1 || die "helm dependency update"
rm -r apps/mail/charts; trigger || rm apps/mail/Chart.lock
save fork
run update forks/relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e apps/mail/ -e 'dependency update' "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the wrapper's files"
record helm dependency build apps/mail || fault "clean, but the wrapper's dependencies can no longer be built"
helm template mail apps/mail | grep -q relay:3.4.1 || fault "clean, but the wrapper has the old image"
exit 0
