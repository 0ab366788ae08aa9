#!/bin/bash
# A user expects: if a template takes an image's tag from the chart's version, a clean update invents no tag.
# The team has built only the images that its own version names.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
flux() {
  mkdir -p clusters/prod; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: flux-system\n  namespace: flux-system\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n  ref:\n    branch: main\n' > clusters/prod/source.yaml
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: relay\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./relay\n%b      sourceRef:\n        kind: GitRepository\n        name: flux-system\n        namespace: flux-system\n  values:\n    logLevel: warn\n%b' "${1:-}" "${2:-}" > clusters/prod/release.yaml
}
sed -i 's/.Chart.AppVersion/.Chart.Version/' relay/templates/deployment.yaml
chart 1.4.0 1.4.0; release v1.4.0; chart 1.4.1 1.4.1; echo '        env: [{name: RETRIES, value: "3"}]' >> relay/templates/deployment.yaml; release v1.4.1
for own in 1.4.0-acme.2 6.2.0; do
  new_team; quietly get "$URL/relay@v1.4.0" relay; set_version $own; flux; save fork
  record $PKG update relay@v1.4.1 --fail-on-review
  case $? in 3) ;; 0) helm template relay | grep -q 'relay:1.4.1"' || FAULTS="${FAULTS:-} $(helm template relay | grep -o 'example.org/[^"]*')";; *) fault "the update fails";; esac
done
[ -z "${FAULTS:-}" ] || fault "clean, with an image that is not upstream's new one:$FAULTS"
exit 0
