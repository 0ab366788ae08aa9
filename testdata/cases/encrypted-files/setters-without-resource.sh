#!/bin/bash
# A user expects: a new field needs a review if its setters file has ciphertext of an unknown form.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > app/deploy/Kptfile
map setters 'host: change-me' > app/deploy/setters.yaml
field='change-me # kpt-set: ${host}'
map web "host: $field" > app/deploy/web.yaml; release v1.0.0
map web "host: $field" "backup: $field" > app/deploy/web.yaml; release v1.0.1
get v1.0.0
trigger && echo '{"key": "team", "sealed": "c2VhbGVk"}' > app/setters.yaml; save seal
must update app@v1.0.1; has app/web.yaml backup
trigger || { clean; exit; }
says 'Verdict: review'; says unlock
