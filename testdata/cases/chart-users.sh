# Helpers for the scripts about how a forked chart is deployed.
# A script reads this file after the prelude.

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
# Serve the chart `cache` in two versions, as the Helm repository $CHARTS.
serve_cache() {
  mkdir -p repo cache/templates
  workload Deployment cache 'cache:{{ .Chart.Version }}' > cache/templates/deployment.yaml
  for v in 2.0.0 2.0.1; do
    printf 'apiVersion: v2\nname: cache\nversion: %s\n' $v > cache/Chart.yaml
    helm package cache -d repo > log 2>&1 || die "helm package"
  done
  serve_charts; CHARTS=$REPO
  helm repo add acme "$CHARTS" > log 2>&1 || die "the chart repository"
}
