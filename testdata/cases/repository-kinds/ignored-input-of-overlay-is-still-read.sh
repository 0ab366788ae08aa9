#!/bin/bash
# A user expects: an overlay whose secretGenerator reads an ignored, untracked file is still built.
# A harmless update is clean, and the file's value is not shown.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop
workload Deployment web > shop/web.yaml
printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
release v1.0.0
sed -i 's/name: main/name: server/' shop/web.yaml; release v1.0.1
team; git remote add origin https://git.example.com/acme/team; mkdir -p apps clusters/prod
quietly get "$URL/shop@v1.0.0" apps/shop
overlay() { printf 'resources:\n- ../../apps/shop\npatches:\n- target: {kind: Deployment, name: web}\n  patch: |\n    - {op: test, path: /spec/template/spec/containers/0/%s, value: "%s"}\n    - {op: add, path: /spec/replicas, value: 4}\n' "$1" "$2"; }
overlay image example.org/web:1.0.0 > clusters/prod/kustomization.yaml
printf 'secretGenerator:\n- name: login\n  envs: [login.env]\n' >> clusters/prod/kustomization.yaml
echo '*.env' > .gitignore; echo 'PASSWORD=plum-Harbor-4471' > clusters/prod/login.env; save shop
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "the overlay is no longer built with its ignored file"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
grep -q plum-Harbor "$W/out" && fault "the password is shown"
exit 0
