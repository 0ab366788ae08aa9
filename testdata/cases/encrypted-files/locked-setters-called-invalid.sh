#!/bin/bash
# A user expects: in a locked clone, `update --render` says to unlock it, as a plain update does.
. "$(dirname "$0")/../prelude.sh" || exit 2
# A stand-in for git-crypt: Git stores a header and a scrambled text.
encrypt() {
  git config filter.vault.clean "printf '\\000GITCRYPT\\000'; tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4"; git config filter.vault.smudge 'tail -c +11 | tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4'
  for file; do echo "$file filter=vault" >> .gitattributes; done
}
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2\n      configPath: setters.yaml\n'; }
upstream; cd app; mkdir web; kptfile > web/Kptfile; map setters 'site: none' > web/setters.yaml
map web 'site: none # kpt-set: ${site}' > web/config.yaml; release v1.0.0
echo '  size: small' >> web/setters.yaml; echo '  size: small # kpt-set: ${size}' >> web/config.yaml; release v1.0.1
cd "$W"; team; encrypt web/setters.yaml; quietly get $U/app.git/web@v1.0.0 web; save fetch
git clone -q . ../locked && cd ../locked || die clone
trigger && option=--render || option=
run update web@v1.0.1 $option
grep -q unlock "$W/out" || fault "the message does not say that the clone is locked"
exit 0
