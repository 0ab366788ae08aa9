#!/bin/bash
# A user expects: a clean update of a forked subchart reaches the cluster. Flux deploys the team's chart `mail`,
# which has the fork in `charts/`. By default, Flux packages `mail` again only if the version of `mail` changes.
# So the update changes that version or the HelmRelease, or it stops.
# CONTROL=1 sets `reconcileStrategy: Revision`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/chart-users.sh"
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" mail/charts/relay
printf 'apiVersion: v2\nname: mail\nversion: 0.1.0\n' > mail/Chart.yaml
if trigger; then helm_release mail mail; else helm_release mail mail '      reconcileStrategy: Revision\n'; fi
save fork
run update mail/charts/relay@v1.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e mail/Chart.yaml -e reconcileStrategy "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
helm template mail mail | grep -q relay:3.4.1 || fault "the new image is missing"
grep -q 'reconcileStrategy: Revision' clusters/prod/release.yaml && exit 0
[ "$(version mail)" != 0.1.0 ] || fault "clean, but mail is still 0.1.0, so Flux keeps the old image"
exit 0
