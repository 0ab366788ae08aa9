#!/bin/bash
# What must hold: if the HelmChart of a `chartRef` has `reconcileStrategy: Revision`, the update is clean,
# and the team's own version stays.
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
release v1.4.0; chart 1.4.1 3.4.1; release v1.4.1
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" relay; chart 6.2.0 3.4.0
chart_reference relay relay '  reconcileStrategy: Revision\n'; save fork
run update relay@v1.4.1 --fail-on-review || fault "the update stops"
[ "$(version relay)" = 6.2.0 ] || fault "the version was raised without need"
exit 0
