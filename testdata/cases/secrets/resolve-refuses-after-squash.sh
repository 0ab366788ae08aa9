#!/bin/bash
# A user expects: `resolve` finishes a squash merge as it does a merge, if the other branch has already committed the value.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2\n      configPath: setters.yaml\n'; }
upstream; cd app; mkdir web; kptfile > web/Kptfile; map setters 'password: none' > web/setters.yaml
map web 'mode: fast' 'password: none # kpt-set: ${password}' > web/config.yaml; release v1.0.0
cd "$W"; team; echo /web/setters.yaml > .gitignore; quietly get $U/app.git/web@v1.0.0 web; quietly git enable; save fetch
git checkout -qb side; perl -pi -e 's/none/Blue-Kettle-47/' web/setters.yaml; quietly render web
perl -pi -e 's/fast/side/' web/config.yaml; save "commit the password on purpose"
git checkout -q main; perl -pi -e 's/fast/main/' web/config.yaml; save main
trigger && option=--squash || option=
record git merge $option side && die "no conflict"
git show side:web/config.yaml | perl -pe 's/mode: side/mode: both/' > web/config.yaml
run resolve || fault "resolve refuses a value that Git has"
git show :0:web/config.yaml | grep -q 'mode: both' || fault "resolve staged nothing"
exit 0
