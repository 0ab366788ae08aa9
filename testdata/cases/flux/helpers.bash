# The upstream, the Flux Kustomization and the update that the scripts of this folder share.
need kustomize
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n' "${2:-web}" "$1"; }
conf() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: conf\ndata:\n  size: small\n'; }
list() { printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n'; printf -- '- %s\n' "$@"; }
flux() { printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: web, namespace: flux-system}\nspec:\n  interval: 5m\n  prune: true\n  sourceRef: {kind: GitRepository, name: flux-system}\n  path: %s\n' "$1"; shift; [ $# = 0 ] || printf '  %s\n' "$@"; }
upstream() { git init -q up.git && mkdir up.git/web && cd up.git/web || die init; }
release() { save "$1"; git tag "$1" || die tag; }
fetch() { cd "$W"; team_with_driver; mkdir clusters; quietly get https://git.example.com/acme/up.git/web@v1.0.0 apps/web; }
update() { save start; record $PKG update apps/web@v1.0.1; grep -q 'Verdict: ' "$W/out" || { cat "$W/out"; die update; }; }
PATCH='patches: [{target: {kind: Deployment, name: web}, patch: "- {op: replace, path: /spec/replicas, value: 3}"}]'
