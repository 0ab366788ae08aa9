#!/bin/bash
# A user expects: after a refused commit, the package is as it was, as the error says. A hook regenerates the README
# for the new version and exits 1. It is set in Git's configuration (`hook.NAME.command`), and is no file in .git/hooks.
# Needs a Git that has such hooks, as 2.56 does: on PATH, or in NEW_GIT.
# CONTROL=1 installs the same hook as a file.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
PATH=${NEW_GIT:+$(dirname "$NEW_GIT"):}$PATH
git hook -h 2>&1 | grep -q 'hook list' || die "this Git has no configured hooks"
catalog; mkdir web; workload Deployment web > web/deployment.yaml; release v1.0.0
sed -i s/1.0.0/1.0.1/ web/deployment.yaml; release v1.0.1
team; quietly get "$URL/web@v1.0.0" web; grep image: web/deployment.yaml > web/README.md; save copy
printf '#!/bin/sh\ngrep image: web/deployment.yaml > web/README.md\ngit diff --quiet web/README.md\n' > "$W/readme"; chmod +x "$W/readme"
if trigger; then git config hook.readme.command "$W/readme"; git config hook.readme.event pre-commit
else mkdir -p .git/hooks; cp "$W/readme" .git/hooks/pre-commit; fi
record $PKG update web@v1.0.1 --commit; status=$?
[ -z "$(git status --porcelain web)" ] || fault "the README describes a version that was rolled back"
[ $status != 0 ] || git show HEAD:web/README.md | grep -q 1.0.1 || fault "the commit lacks the regenerated README"
exit 0
