# What the scripts of this folder share. They update apps/web from v1.0.0 to v1.0.1.
need kustomize
export PKGUPDATE_VERDICT=strict
OWN=https://git.example.org/ops/cluster.git

catalog() { mkdir -p "$W/catalog.git/web" && cd "$W/catalog.git" && git init -q || die init; }
release() { save "$1"; git tag "$1" || die "tag $1"; }
team() { mkdir -p "$W/team/argocd" && cd "$W/team" && git init -q && git remote add origin $OWN || die init; }
fetch() { save start; quietly get $U/catalog.git/web@v1.0.0 apps/web; save get; }
update() { must update apps/web@v1.0.1; has apps/web/web.yaml web:1.0.1; says 'Verdict: '; }

# web VERSION
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: 2\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' "$1" > web/web.yaml; }
# job VERSION METADATA_LINE SPEC_LINE
job() { printf 'apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: migrate\n  %s\nspec:\n  %s\n  template:\n    spec:\n      restartPolicy: Never\n      containers:\n      - name: migrate\n        image: example.org/web:%s\n' "$2" "$3" "$1"; }
# spec PATH SOURCE_FIELDS SYNC_OPTIONS
spec() { echo "{project: default, source: {repoURL: '$OWN', targetRevision: main, path: '$1'${2:+, $2}}, destination: {server: 'https://kubernetes.default.svc', namespace: web}, syncPolicy: {automated: {prune: true, selfHeal: true}, syncOptions: [${3:-}]}}"; }
application() { printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: web\n  namespace: argocd\nspec: %s\n' "$(spec apps/web "${1:-}" "${2:-}")" > argocd/web.yaml; }
application_set() { printf 'apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata:\n  name: apps\n  namespace: argocd\nspec:\n  generators:\n  - git: {repoURL: "%s", revision: main, directories: [{path: "apps/*"}]}\n  template:\n    metadata: {name: "{{path.basename}}"}\n    spec: %s\n' $OWN "$(spec '{{path}}' "${1:-}" "${2:-}")" > argocd/web.yaml; }
# crd KIND FIELDS: each field adds about 240 bytes
crd() { local p; p=$(echo "$1" | tr A-Z a-z)s
  printf -- '---\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: %s.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: %s, plural: %s}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n' $p $1 $p
  printf "          f%s: {type: string, description: $(printf 'word %.0s' $(seq 40))end}\n" $(seq $2); }
