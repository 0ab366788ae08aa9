#!/bin/bash
# A user expects: if both sides add a resource in different files, the kustomization lists only files that exist.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'a: b' > app/deploy/web.yaml
printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n  - web.yaml\n' > app/deploy/kustomization.yaml; release v1.0.0
map logs 'level: info' > app/deploy/logs-config.yaml; echo '  - logs-config.yaml' >> app/deploy/kustomization.yaml; release v1.0.1
get v1.0.0
trigger && { map logs 'level: info' 'team: blue' > app/logs_config.yaml; echo '  - logs_config.yaml' >> app/kustomization.yaml; }; save edit
must update app@v1.0.1; updated app v1.0.1
for file in $(lines app/kustomization.yaml | sed -n 's/^  - //p'); do
  [ -f "app/$file" ] || fault "$file is listed, but does not exist"
done
exit 0
