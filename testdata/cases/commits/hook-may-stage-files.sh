#!/bin/bash
# What must hold: what a hook of update --commit stages is committed and leaves a clean index, and a hook that
# refuses leaves no trace of the update.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir web queue; for p in web queue; do workload Deployment $p > $p/app.yaml; done; release v1.0.0
sed -i s/:1.0.0/:1.0.1/ web/app.yaml queue/app.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; quietly get "$URL/queue@v1.0.0" queue; echo one > notes.txt; save get
hook 'grep -q formatted web/app.yaml || echo "# formatted" >> web/app.yaml; date > stamp.txt; git add web/app.yaml stamp.txt'
record $PKG update web@v1.0.1 --commit || fault "the commit fails"
git show HEAD:web/app.yaml | grep -q formatted && [ -z "$(git status --porcelain)" ] || fault "what the hook staged is not committed, or the index lacks it"
hook 'echo "# checked" >> queue/app.yaml; git add queue/app.yaml; exit 1'
record $PKG update queue@v1.0.1 --commit && fault "the hook was ignored"
[ -z "$(git status --porcelain)" ] || fault "the refused update left a trace"
