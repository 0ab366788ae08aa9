#!/bin/bash
# A user expects: a clean update of a forked subchart reaches the cluster. Flux deploys the team's chart `mail`,
# which has the fork in `charts/`. By default, Flux packages `mail` again only if the version of `mail` changes.
# So the update changes that version or the HelmRelease, or it stops.
# CONTROL=1 sets `reconcileStrategy: Revision`.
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
