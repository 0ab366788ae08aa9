#!/bin/bash
# A user expects: if upstream adds the variable that a JSON patch of the team appends, the update is
# not clean. The build has the variable twice, and server-side apply refuses it.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
variable() { printf '            - {name: %s, value: "30"}\n' "$1" >> app/deploy/api.yaml; }
upstream; { deployment api api:1.0.0; echo '          env:'; } > app/deploy/api.yaml; variable PORT
printf 'resources:\n- api.yaml\n' > app/deploy/kustomization.yaml; release v1.0.0
if trigger; then variable TIMEOUT; else variable REGION; fi; release v1.0.1
get v1.0.0; mkdir live
cat > live/kustomization.yaml <<'END'
resources:
- ../app
patches:
- target: {kind: Deployment}
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/env/-
      value: {name: TIMEOUT, value: "90"}
END
save overlay
must update app@v1.0.1; updated app v1.0.1
needs_review warning
trigger && says invalid-combination
exit 0
