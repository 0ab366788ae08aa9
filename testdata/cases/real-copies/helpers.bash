# What the scripts of this folder add to the prelude. Upstream is a catalog with several packages.
URL=$U/app.git
# Create the upstream, and change to it.
catalog() { cd "$W" && upstream && cd app || die init; }
# Create the user's repository, in place of an earlier one, and change to it.
new_team() { cd "$W" && rm -rf team && team; }
# workload KIND NAME [IMAGE]: print a workload whose image is at 1.0.0.
workload_head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
workload() {
  workload_head "$1" "$2"
  printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n' "$2" "$2"
  printf '    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "${3:-$2}"
}
field() { sed -n "s/^$1: //p" relay/Chart.yaml | tr -d "\"'"; }
set_version() { sed -i "s/^version: .*/version: $1/" relay/Chart.yaml; }
chart() { printf 'apiVersion: v2\nname: relay\ndescription: An invented service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; }
prefer_newer() { printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: update-policy\n  annotations:\n    config.kubernetes.io/local-config: "true"\npreferNewer: true\n%b' "${1:-}" > pkgupdate.policy; }
kustomization() { printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n'; printf -- '- %s\n' "$@"; }
in_namespace() { sed '0,/^  name: .*/s//&\n  namespace: kube-system/'; }
flux() {
  mkdir -p clusters/prod; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: flux-system\n  namespace: flux-system\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n  ref:\n    branch: main\n' > clusters/prod/source.yaml
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: relay\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./relay\n      sourceRef:\n        kind: GitRepository\n        name: flux-system\n        namespace: flux-system\n  values:\n    logLevel: warn\n%b' "${1:-}" > clusters/prod/release.yaml
}
