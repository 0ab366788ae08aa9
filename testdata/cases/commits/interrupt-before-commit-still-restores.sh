#!/bin/bash
# What must hold: Ctrl-C during a pre-commit hook leaves no trace of the update. A hook's refusal leaves none either,
# also if HEAD has moved meanwhile to a commit without the update.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get

hook 'touch "$W/first"; await "$W/go"'
set -m; $PKG update web@v1.0.1 --commit > "$W/out" 2>&1 < /dev/null & update=$!; set +m
await "$W/first" || die "no hook ran"; kill -INT -- -$update; wait $update; touch "$W/go"
[ -z "$(git status --porcelain)" ] && grep -q :1.0.0 web/app.yaml || fault "the interrupted update left a trace"
hook 'git update-ref HEAD "$(git commit-tree -p HEAD -m other HEAD^{tree})"; exit 1'
record $PKG update web@v1.0.1 --commit && fault "the hook was ignored"
[ -z "$(git status --porcelain)" ] && grep -q :1.0.0 web/app.yaml || fault "the refused update left a trace"
exit 0
