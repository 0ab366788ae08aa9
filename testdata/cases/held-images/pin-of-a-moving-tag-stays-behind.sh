#!/bin/bash
# A user expects: upstream's manifests say `latest`, so my overlay pins the release's own number. An update that gives the
# program a new flag is not clean while the old program runs. It stops if upstream's manifests have the number. Needs kustomize.
# CONTROL=1 leaves out the trigger: upstream tags its image.
. "$(dirname "$0")/../prelude.sh" || exit 2
args() { echo '        args:'; printf -- '        - %s\n' "$@"; }
need kustomize
publish() { tag=$1; trigger && tag=latest; { workload Deployment shop shop:$tag; args "${@:2}"; } > shop/app.yaml; release $1; }
upstream; rmdir app/deploy; cd app; mkdir shop; printf 'resources:\n- app.yaml\n' > shop/kustomization.yaml; publish v1.0.0 --leader-elect; publish v1.0.1 --leader-elect --probe-port=8081
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod
printf 'resources:\n- ../shop\nimages:\n- name: example.org/shop\n  newTag: v1.0.0\n' > prod/kustomization.yaml; save ours
run update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q shop:v1.0.1 "$W/built" || fault "clean, but release v1.0.0 runs with the flags of v1.0.1"
exit 0
