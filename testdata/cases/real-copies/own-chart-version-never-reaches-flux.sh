#!/bin/bash
# A user expects: a clean update of a forked chart reaches the cluster. The team numbers its fork itself,
# and upstream's release leaves `version` alone, as charts do whose release job stamps the number.
# With Flux's default reconcileStrategy, a chart from Git is packaged again only if its version changes.
# So the update changes the version or the HelmRelease, or it stops and says so.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
# helm_release NAME [LINES OF chart.spec] [LINES OF spec]
helm_release() {
  mkdir -p clusters/prod; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: flux-system\n  namespace: flux-system\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n  ref:\n    branch: main\n' > clusters/prod/source.yaml
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./%s\n%b      sourceRef:\n        kind: GitRepository\n        name: flux-system\n        namespace: flux-system\n%b' "$1" "$1" "${2:-}" "${3:-}" > clusters/prod/release.yaml
}
version() { helm show chart "$1" | sed -n 's/^version: //p'; }
catalog; mkdir -p relay/templates; chart relay 0.0.0 3.4.0
printf 'image: example.org/relay\n' > relay/values.yaml
workload Deployment relay | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v3.4.0; chart relay 0.0.0 3.4.1; release v3.4.1
new_team; quietly get "$URL/relay@v3.4.0" relay
if trigger; then helm_release relay; else helm_release relay '      reconcileStrategy: Revision\n'; fi
sed -i 's/^version: .*/version: 1.2.0/' relay/Chart.yaml; save fork
before=$(version relay)
record $PKG update relay@v3.4.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q -e Chart.yaml -e reconcileStrategy "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the cause"
helm template relay relay | grep -q relay:3.4.1 || fault "the new image is missing"
grep -q 'reconcileStrategy: Revision' clusters/prod/release.yaml && exit 0
[ "$(version relay)" != "$before" ] || fault "clean, but the chart's version is still $before, so Flux keeps the old image"
exit 0
