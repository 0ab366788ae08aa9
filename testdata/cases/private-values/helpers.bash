# Shared by some scripts of this folder. Upstream is $URL, or the chart `shop` at $CHART.
URL=$U/catalog.git
catalog() { git init -q "$W/catalog.git" && cd "$W/catalog.git" || die init; }
release() { save "$1"; git tag "$1" || die "tag $1"; }
team() { git init -q "$W/team" && cd "$W/team" || die init; }
chart() { need helm; mkdir -p shop/templates repo; }
publish() {
  printf 'apiVersion: v2\nname: shop\nversion: %s\n' "$1" > shop/Chart.yaml
  helm package shop -d repo > /dev/null || die helm
}
serve() { serve_charts; CHART=$REPO/shop; }
# in_git TEXT: any object of the repository has it, even an unreferenced one.
in_git() { git cat-file --batch-all-objects --batch | grep -aF -- "$1" > /dev/null; }
