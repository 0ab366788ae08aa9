#!/bin/bash
# A user expects: the team's own chart version stays as it is, and the update is clean, wherever the
# deployer does not wait for a new version: Argo CD, Helm by hand, and Flux with reconcileStrategy: Revision,
# also if only an overlay's patch sets that. Under Flux's default, so does an update that changes no output, or only its layout.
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
# application NAME [LINES OF source]
application() {
  mkdir -p apps; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: %s\n  namespace: argocd\nspec:\n  project: default\n  destination:\n    server: https://kubernetes.default.svc\n    namespace: apps\n  source:\n    repoURL: https://git.example.com/acme/team.git\n    targetRevision: main\n    path: %s\n%b' "$1" "$1" "${2:-}" > apps/application.yaml
}
catalog; mkdir -p relay/templates; chart relay 0.0.0 3.4.0; echo 'port: 25' > relay/values.yaml; echo Relay > relay/README.md
workload Deployment relay | sed 's|image: .*|image: "example.org/relay:{{ .Chart.AppVersion }}"|' > relay/templates/deployment.yaml
release v3.4.0; echo 'Sends mail.' >> relay/README.md; release v3.4.1; chart relay 0.0.0 3.4.2; release v3.4.2
chart relay 0.0.0 3.4.0; sed -i 's/^spec:$/spec: # of the relay/' relay/templates/deployment.yaml; release v3.4.3
patched() { helm_release relay; printf 'resources:\n- source.yaml\n- release.yaml\npatches:\n- target:\n    kind: HelmRelease\n  patch: |\n    - {op: add, path: /spec/chart/spec/reconcileStrategy, value: Revision}\n' > clusters/prod/kustomization.yaml; }
stays() {
  new_team; quietly get "$URL/relay@v3.4.0" relay; "${@:2}"
  sed -i 's/^version: .*/version: 1.2.0/' relay/Chart.yaml; save fork
  record $PKG update "relay@$1" --fail-on-review || fault "the update stops: $*"
  grep -qx 'version: 1.2.0' relay/Chart.yaml || fault "the team's version was changed: $*"
}
stays v3.4.2 true
stays v3.4.2 application relay
stays v3.4.2 helm_release relay '      reconcileStrategy: Revision\n'
stays v3.4.2 patched
stays v3.4.1 helm_release relay
stays v3.4.3 helm_release relay
exit 0
