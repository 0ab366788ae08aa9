# Helpers for the scripts about builds and charts, whose upstream is a catalog of several packages.
# A script reads this file after the prelude, of which it replaces some helpers.
URL=$U/catalog.git

# release TAG: commit and tag the current repository.
release() { save "$1"; git tag "$1" || die "tag $1"; }
# Create the upstream $URL, and change to it.
catalog() { mkdir -p "$W/catalog.git" && cd "$W/catalog.git" && git init -q || die init; }
# Create the user's repository, and change to it.
team() { mkdir -p "$W/team" && cd "$W/team" && git init -q || die init; }
workload_start() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
# workload KIND NAME [IMAGE NAME]
workload() { workload_start "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
# helm_release NAME [LINES OF chart.spec] [LINES OF spec]: write it with its source.
helm_release() {
  mkdir -p clusters/prod; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: flux-system\n  namespace: flux-system\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n  ref:\n    branch: main\n' > clusters/prod/source.yaml
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./%s\n%b      sourceRef:\n        kind: GitRepository\n        name: flux-system\n        namespace: flux-system\n%b' "$1" "$1" "${2:-}" "${3:-}" > clusters/prod/release.yaml
}
# object API_VERSION KIND NAME
object() { printf 'apiVersion: %s\nkind: %s\nmetadata:\n  name: %s\n' "$1" "$2" "$3"; }
# lists RESOURCE...: print a kustomization.
lists() { echo resources:; printf -- '- %s\n' "$@"; }
# args ARGUMENT...: continue a container.
args() { echo '        args:'; printf -- '        - %s\n' "$@"; }
# patch_of DEPLOYMENT [CONTAINER]: start a patch of that container.
patch_of() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  template:\n    spec:\n      containers:\n      - name: %s\n' "$1" "${2:-main}"; }
# helmrelease NAME FOLDER: print one, to which a script may add fields of `spec`.
helmrelease() { printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: %s\n  namespace: apps\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./%s\n      sourceRef:\n        kind: GitRepository\n        name: flux-system\n        namespace: flux-system\n' "$1" "$2"; }
# crd KIND PLURAL FIELD...
crd() {
  printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: %s.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names:\n    kind: %s\n    plural: %s\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n          spec:\n            type: object\n            properties:\n' "$2" "$1" "$2"
  shift 2; printf '              %s:\n                type: string\n' "$@"
}
# application NAME [LINES OF source]
application() {
  mkdir -p apps; git remote add origin https://git.example.com/acme/team.git
  printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: %s\n  namespace: argocd\nspec:\n  project: default\n  destination:\n    server: https://kubernetes.default.svc\n    namespace: apps\n  source:\n    repoURL: https://git.example.com/acme/team.git\n    targetRevision: main\n    path: %s\n%b' "$1" "$1" "${2:-}" > apps/application.yaml
}
