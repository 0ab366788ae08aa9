#!/bin/bash
# A user expects: a clean update deploys what it reports. The chart's resource starts to use a new field
# of a CRD in crds/. `helm upgrade` never applies that folder, and Flux does not replace a CRD unless the
# HelmRelease has upgrade.crds: CreateReplace. The cluster keeps the old schema, which lacks the field.
# So the update stops and names the CRD, or the HelmRelease gets that setting.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates relay/crds; chart relay 1.0.0 3.4.0; echo 'target: mail.example.org' > relay/values.yaml
crd Route routes target > relay/crds/route.yaml
workload Deployment relay | sed 's|image: .*|image: "example.org/relay:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
printf 'apiVersion: example.org/v1\nkind: Route\nmetadata:\n  name: outgoing\nspec:\n  target: {{ .Values.target }}\n' > relay/templates/route.yaml
release v1.0.0
chart relay 1.0.1 3.4.1; crd Route routes target encryption > relay/crds/route.yaml; echo '  encryption: required' >> relay/templates/route.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay
if trigger; then helm_release relay; else helm_release relay '' '  upgrade:\n    crds: CreateReplace\n'; fi; save get
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e routes.example.org -e crds/ -e encryption "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the CRD"
grep -q encryption relay/crds/route.yaml || fault "the CRD was not updated"
grep -q 'crds: CreateReplace' clusters/prod/release.yaml || fault "clean, but the cluster keeps a CRD that lacks the field which the chart now sets"
exit 0
