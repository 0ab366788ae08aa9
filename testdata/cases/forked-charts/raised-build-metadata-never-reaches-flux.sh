#!/bin/bash
# A user expects: the version that an update raises for Flux makes Flux deploy the chart.
# The fork is 1.4.0+acme.1, and upstream's release leaves `version` alone. The HelmRelease has `valuesFiles`,
# so Flux replaces all that follows the `+` with a number of its own before it compares the versions.
# So the update changes the part before the `+`, or the HelmRelease, or it stops.
# CONTROL=1 numbers the fork 1.4.0-acme.1.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
flux_source() {
  mkdir -p clusters/prod; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: team\n  namespace: apps\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n  ref:\n    branch: main\n' > clusters/prod/source.yaml
}
# helm_release NAME FOLDER [LINES OF chart.spec] [LINES OF spec]
helm_release() {
  flux_source
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./%s\n%b      sourceRef:\n        kind: GitRepository\n        name: team\n%b' "$1" "$2" "${3:-}" "${4:-}" > clusters/prod/release.yaml
}
# chart_reference NAME FOLDER [LINES OF THE HelmChart's spec]
chart_reference() {
  flux_source
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chartRef:\n    kind: HelmChart\n    name: %s\n' "$1" "$1" > clusters/prod/release.yaml
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmChart\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chart: ./%s\n%b  sourceRef:\n    kind: GitRepository\n    name: team\n' "$1" "$2" "${3:-}" > clusters/prod/chart.yaml
}
version() { helm show chart "$1" | sed -n 's/^version: //p'; }
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; chart 1.4.0 3.4.0; printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v3.4.0; chart 1.4.0 3.4.1; release v3.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v3.4.0" relay
if trigger; then chart 1.4.0+acme.1 3.4.0; else chart 1.4.0-acme.1 3.4.0; fi
echo 'image: mirror.example.com/relay' > relay/values-prod.yaml
helm_release relay relay '      valuesFiles:\n      - ./relay/values.yaml\n      - ./relay/values-prod.yaml\n'
save fork; before=$(version relay)
run update relay@v3.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e Chart.yaml -e reconcileStrategy "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
grep -q 'reconcileStrategy: Revision' clusters/prod/release.yaml && exit 0
after=$(version relay)
[ "${after%%+*}" != "${before%%+*}" ] || fault "clean, but to Flux $before and $after are one version"
exit 0
