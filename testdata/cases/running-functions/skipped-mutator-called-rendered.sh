#!/bin/bash
# A user expects: if `render --best-effort` skips a mutator, it does not call the package rendered, also with --quiet.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
. "$CHECKOUT/testdata/cases/running-functions/without-kpt.bash" || exit 2
without_kpt
team; mkdir app
printf 'apiVersion: constraints.gatekeeper.sh/v1beta1\nkind: NoRoot\nmetadata:\n  name: no-root\nspec:\n  enforcementAction: dryrun # kpt-set: ${action}\n' > app/rule.yaml
if trigger; then step='registry.example.com/acme/enforce:v1'; else step='apply-setters:v0.2.0'; fi
kptfile 'pipeline:\n  mutators:\n    - image: %s\n      configMap:\n        action: deny\n' "$step" > app/Kptfile; save add
run render app --best-effort --quiet || fault "render --best-effort fails"
grep -q 'enforcementAction: deny' app/rule.yaml && exit 0
grep -qi 'already rendered' "$W/out" && fault "the rule is still dryrun, and the package is called rendered"
tail -1 "$W/out" | grep -q 'skipped enforce' || fault "the last line does not name the step"
exit 0
