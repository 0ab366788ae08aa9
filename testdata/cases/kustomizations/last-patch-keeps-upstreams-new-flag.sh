#!/bin/bash
# A user expects: their own patch sets `args`, and is the last in the list. Upstream appends a patch that adds a flag.
# The build has both flags, after `update` and after `git merge`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n' "$1" "$1" "$1" "$1"; }
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
patch() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\nspec:\n'; }
check() { kustomize build shop > "$W/built" 2>> "$W/out" || fault "$1: the package does not build"
  grep -q -e --team-flag "$W/built" || fault "$1: the team's flag is lost"
  grep -q -e --require-tls "$W/built" || fault "$1: upstream's new flag is lost"; }
upstream; cd app; mkdir shop; { workload shop; container main shop:1.0.0; echo '        args: [--serve]'; } > shop/app.yaml
{ patch; echo '  replicas: 2'; } > shop/size.yaml
printf 'resources:\n- app.yaml\npatches:\n- path: size.yaml\n' > shop/kustomization.yaml; release v1.0.0
printf -- '- op: add\n  path: /spec/template/spec/containers/0/args/-\n  value: --require-tls\n' > shop/tls.yaml
printf -- '- path: tls.yaml\n  target:\n    kind: Deployment\n    name: shop\n' >> shop/kustomization.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
quietly git enable; save enable
git switch -qc update; quietly update shop@v1.0.1; save update; git switch -q main
{ patch; printf '  template:\n    spec:\n      containers:\n      - name: main\n        args: [--serve, --team-flag]\n'; } > shop/flags.yaml
echo '- path: flags.yaml' >> shop/kustomization.yaml; save "our flag"; cp -a "$W/team" "$W/merging"
run update shop@v1.0.1 || fault "the update fails"
check update
cd "$W/merging"; record git merge update || fault "the merge stops"
check "git merge"
exit 0
