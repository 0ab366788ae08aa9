#!/bin/bash
# A user expects: a merge keeps an edit of a last line that has no line break.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
sa() { { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n  labels:\n    version: %s\n    team: none' $1; trigger || echo; } > app/deploy/sa.yaml; release v$1; }
sa 1.0.0; sa 1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc update; must update app@v1.1.0 --commit; git switch -q main
sed -i 's/none/blue/' app/sa.yaml; save edit
git merge update > "$W/out" 2>&1 || { run resolve; git commit --no-edit >> "$W/out" 2>&1 || fault "the merge is not finished"; }
grep -q blue app/sa.yaml || fault "the edit is lost without a question or warning"
exit 0
