#!/bin/bash
# A user expects: under the strict verdict, a patch of a forked chart stops for a change that the cluster
# gets, even if all values are known and a render without a cluster does not show it.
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
chart 1.4.0 3.4.0; mkdir relay/crds relay/files
guarded() { { echo "{{- if $2 }}"; workload Deployment "$1"; echo "        args: [${3:---keep}]"; echo '{{- end }}'; } > "relay/templates/$1.yaml"; }
guarded lookup 'lookup "v1" "Namespace" "" "apps"'
guarded capability '.Capabilities.APIVersions.Has "monitoring.coreos.com/v1"'
guarded value '.Capabilities.APIVersions.Has "route.openshift.io/v1"' '{{ .Values.mode }}'; echo 'mode: --keep' >> relay/values.yaml
printf 'apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: hook\n  annotations:\n    helm.sh/hook: pre-delete\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n      containers:\n      - name: main\n        image: example.org/tool:1.0.0\n        args: [--keep]\n' > relay/templates/hook.yaml
printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: routes.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Route, plural: routes}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n          spec:\n            type: object\n            properties:\n              keep: {type: string}\n' > relay/crds/route.yaml
release v1.4.0
new_team; quietly get "$URL/relay@v1.4.0" relay; flux '      reconcileStrategy: Revision\n'; save fork
n=0
for file in templates/{lookup,capability,hook}.yaml values.yaml crds/route.yaml Chart.yaml; do
  n=$((n + 1)); cd "$W/app"; git checkout -q v1.4.0 -- relay; chart 1.4.$n 3.4.0
  sed -i 's/keep/purge/; s/>=1.25/>=1.33/' relay/$file; release v1.4.$n; cd "$W/team"
  PKGUPDATE_VERDICT=strict record $PKG update relay@v1.4.$n --dry-run --fail-on-review; [ $? = 3 ] || FAULTS="${FAULTS:-} $file"
done
[ -z "${FAULTS:-}" ] || fault "no review for:$FAULTS"
exit 0
