#!/bin/bash
# A user expects: where Git merges cleanly, the driver keeps both branches' changes. Both branches changed a setter
# and rendered with the current kpt; after the merge, `kpt fn render` should change nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
write() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  region: %s # kpt-set: ${region}\n  a: x\n  b: x\n  tier: %s # kpt-set: ${tier}\n' $1 $2 > p/app.yaml
  { kptfile; printf 'pipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n      configMap:\n        region: %s\n        spare: x\n        tier: %s\n' $1 $2
    printf 'status:\n  conditions:\n    - type: Rendered\n      status: "True"\n      reason: RenderSuccess\n  renderStatus:\n    mutationSteps:\n      - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n        exitCode: 0\n        results:\n'
    printf '          - message: set field value to "%s"\n            field:\n              path: data.%s\n            file:\n              path: app.yaml\n' $1 region $2 tier; } > p/Kptfile; }
team; ! trigger || quietly git enable
mkdir p; write eu small; save start
git switch -qc colleague; write us small; save region
git switch -q main; write eu large; save tier
record git merge --no-edit colleague || die merge
write us large; git diff --exit-code >> "$W/out" || fault "the colleague's render status is gone; plain Git keeps it"
exit 0
