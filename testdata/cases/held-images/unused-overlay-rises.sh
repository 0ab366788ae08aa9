#!/bin/bash
# A user expects: they deploy upstream's base, so a raise in its `dev` overlay stops nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; mkdir app/deploy/{base,dev}; deployment web example.org/web:1.0.0 > app/deploy/base/web.yaml
echo 'resources: [web.yaml]' > app/deploy/base/kustomization.yaml
printf 'resources: [../base]\nimages: [{name: example.org/web, newTag: 1.1.0-rc1}]\n' > app/deploy/dev/kustomization.yaml
release v1.0.0
sed -i s/rc1/rc2/ app/deploy/dev/kustomization.yaml; echo '          args: [--compress]' >> app/deploy/base/web.yaml
release v1.0.1
get v1.0.0; mkdir live; echo 'resources: [../app/base]' > live/kustomization.yaml; save live
must update app@v1.0.1; clean || fault "the team deploys just what upstream's base does"
has app/dev/kustomization.yaml rc2
