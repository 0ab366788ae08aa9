#!/bin/bash
# A user expects: a function's error hides a value of an encrypted setters file, also in a walk's dry run and in choose.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
catalog; kptfile_with_setters > Kptfile
map setters 'account: none' > setters.yaml; map audit 'level: full' > audit.yaml; release v1.0.0
printf '    - image: gcr.io/kpt-fn/starlark:v0.4\n      configPath: check.yaml\n' >> Kptfile
cat > check.yaml <<END
apiVersion: fn.kpt.dev/v1alpha1
kind: StarlarkRun
metadata: {name: check}
source: |
  for item in ctx.resource_list["items"]:
    if item["metadata"]["name"] == "setters" and item["data"]["account"] != "none":
      fail("unknown account " + item["data"]["account"])
END
map audit 'level: half' > audit.yaml; release v1.0.1
team; trigger && encrypt audit/setters.yaml; must get "$URL@v1.0.0" audit
map setters 'account: "804417290365"' > audit/setters.yaml; map audit 'level: low' > audit/audit.yaml; save get
shown=804417290365; trigger && shown='\(hidden\)'
run update audit@v1.0.1 --render --walk --dry-run --on-conflict upstream
says "unknown account $shown"
must update audit@v1.0.1
run choose audit --render --on-conflict local
says "unknown account $shown"
exit 0
