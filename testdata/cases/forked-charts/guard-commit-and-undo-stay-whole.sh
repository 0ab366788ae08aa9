#!/bin/bash
# What must hold, whether or not a parent chart follows its two forked subcharts: a dry run writes nothing, `--commit` takes
# no uncommitted work along, and both a refused commit and `undo` restore every file and the index.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
parent mail; dependency mail relay 1.4.0 file://vendor/relay
quietly get "$U/app.git/cache@v1.4.0" mail/vendor/cache; dependency mail cache 1.4.0 file://vendor/cache; lock mail; save forks
start() { cd "$W" && rm -rf team && cp -a start team && cd team || die start; }
cp -a "$W/team" "$W/start"
BOTH="mail/vendor/cache@v1.4.1 mail/vendor/relay@v1.4.1"
unchanged() { [ -z "$(git status --porcelain)" ] || fault "$1: $(git status --porcelain)"; }
start; quietly update $BOTH --dry-run; unchanged "after a dry run"
quietly update $BOTH; git add -A; run undo; unchanged "after undo"
start; printf '#!/bin/sh\nexit 1\n' > .git/hooks/pre-commit; chmod +x .git/hooks/pre-commit; run update $BOTH --one-commit; unchanged "after a refused commit"
start; echo 'description: unfinished' >> mail/Chart.yaml; run update mail/vendor/relay@v1.4.1 --commit
git show HEAD:mail/Chart.yaml | grep -q unfinished && fault "the commit took uncommitted work"
grep -q unfinished mail/Chart.yaml || fault "uncommitted work is lost"
start; quietly update mail/vendor/relay@v1.4.1 --commit; $PKG undo mail/vendor/relay > "$W/advice" 2>&1 || fault "undo fails"
advice=$(sed -n 's/^next: \(git commit .*\)/\1/p' "$W/advice")
[ -z "$advice" ] || { record eval "$advice"; unchanged "after the commit that undo advises"; }
exit 0
