#!/bin/bash
# A user expects: a dry run of a walk hides a value from an ignored setters file, and asks for a review before Git gets it, as the real walk does.
# CONTROL=1 leaves out the trigger: the setters file is in Git.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
catalog; kptfile_with_setters > Kptfile
map setters 'account: none' > setters.yaml; map audit 'level: full' > audit.yaml; release v1.0.0
map sink 'level: full' 'account: none # kpt-set: ${account}' > sink.yaml; release v1.0.1
map sink 'level: half' 'account: none # kpt-set: ${account}' 'path: none/logs # kpt-set: ${account}/logs' > sink.yaml; release v1.0.2
team; trigger && echo /audit/setters.yaml > .gitignore; must get "$URL@v1.0.0" audit
map setters 'account: "804417290365"' > audit/setters.yaml; save get
run update audit@v1.0.2 --walk --dry-run --verbose
says 'ConfigMap sink'
needs_review private-value
trigger && grep -q 804417290365 "$W/out" && fault "the report shows the account"
grep -q plain-text-secret "$W/out" && fault "the account counts as a secret"
trigger || clean || fault "a public account needs a review"
exit 0
