#!/bin/bash
# A user expects: `resolve` ends the conflict of a `stash pop`, which needs no commit, and leaves the stashed password unstaged.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2\n      configPath: setters.yaml\n'; }
upstream; cd app; mkdir web; kptfile > web/Kptfile; map setters 'password: none' > web/setters.yaml
map web 'mode: fast' 'password: none # kpt-set: ${password}' > web/config.yaml; release v1.0.0
cd "$W"; team; echo /web/setters.yaml > .gitignore; quietly get $U/app.git/web@v1.0.0 web; quietly git enable; save fetch
trigger && { perl -pi -e 's/none/Blue-Kettle-47/' web/setters.yaml; quietly render web; }
perl -pi -e 's/fast/mine/' web/config.yaml; git stash -q || die stash
perl -pi -e 's/fast/main/' web/config.yaml; save main
record git stash pop && die "no conflict"
git show stash:web/config.yaml | perl -pe 's/mode: mine/mode: both/' > web/config.yaml
run resolve || fault "resolve refuses, although nothing has to be staged"
grep -q 'mode: both' web/config.yaml && [ -z "$(git ls-files --unmerged)" ] || fault "resolve finished nothing"
! git grep -q --cached Blue-Kettle || fault "resolve staged the password"
run resolve || fault "a second resolve refuses"
! git grep -q --cached Blue-Kettle || fault "a second resolve staged the password"
! trigger || has web/config.yaml Blue-Kettle
exit 0
