#!/bin/bash
# A user expects: a variable that never existed is not called "no longer defined".
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize; upstream; deployment web web:1 > app/deploy/web.yaml
echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml; release v1.0.0
trigger && printf '          env:\n            - {name: URL, value: "redis://$(HOST)"}\n' >> app/deploy/web.yaml
release v1.0.1; get v1.0.0; echo 'namespace: web' >> app/kustomization.yaml; save namespace
must update app@v1.0.1; updated app v1.0.1
tr -s '\n ' ' ' < "$W/out" | grep -q 'no longer defined' && fault "it never was"
exit 0
