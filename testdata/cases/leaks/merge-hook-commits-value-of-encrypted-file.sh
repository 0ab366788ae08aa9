#!/bin/bash
# A user expects: the hook that updates packages on a merge puts no value of a git-crypt file into the merge commit
# while nobody can be asked. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=merger-talks.corp.example
mkdir bin; printf '#!/bin/sh\nexec %s "$@"\n' "$(command -v $PKG || echo "$PKG")" > bin/pkgupdate; chmod +x bin/pkgupdate; PATH=$W/bin:$PATH
app() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: portal\ndata:\n  release: "%s"\n' "$1"; }
catalog; mkdir portal
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: portal\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > portal/Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  domain: portal.example.com\n' > portal/setters.yaml
app 1.0.0 > portal/app.yaml; release v1.0.0
{ app 1.0.1; trigger && echo '  origin: portal.example.com # kpt-set: ${domain}'; } > portal/app.yaml; release v1.0.1
team; git-crypt init > /dev/null 2>&1 || die git-crypt; echo 'portal/setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
quietly get "$URL/portal@v1.0.0" portal; sed -i "s/portal.example.com/$VALUE/" portal/setters.yaml
quietly git enable; git config branch.main.pkgupdate portal; echo start > notes.txt; save start
git checkout -q -b newer; sed -i '0,/ref: v1.0.0/s//ref: v1.0.1/' portal/Kptfile; echo theirs > notes.txt; save newer
git checkout -q main; echo ours > notes.txt; save ours
record git merge newer && die "the merge has no conflict"
echo both > notes.txt; git add notes.txt; record git commit -m merge
git cat-file --batch --batch-all-objects | grep -a -q -F $VALUE && fault "Git has the value in plain text"
trigger || git show HEAD:portal/app.yaml | grep -q 1.0.1 || fault "a harmless update is not committed"
exit 0
