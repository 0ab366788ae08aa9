#!/bin/bash
# A user expects: in a clone that lacks the Git filter, a new field whose setter is in an encrypted file
# needs a review. Here the ciphertext has no known header.
. "$(dirname "$0")/../prelude.sh" || exit 2
finished() { ! grep -q Traceback "$W/out" && grep -qE 'Verdict: |^error\[' "$W/out" && ! grep -q '^error\[internal' "$W/out" || fault "the update did not finish"; }
# A stand-in for a cipher. With CONTROL=1, its output starts with a header that pkgupdate knows.
encrypt() {
  local header=; trigger || header=Salted__
  git config filter.vault.clean "printf '$header'; tr a-zA-Z n-za-mN-ZA-M | base64"
  git config filter.vault.smudge "sed '1s/^Salted__//' | base64 -d | tr a-zA-Z n-za-mN-ZA-M"
  echo "$1 filter=vault" > .gitattributes
}
locked_clone() { git clone -q "$W/team" "$W/locked" && cd "$W/locked" || die clone; }
upstream; cd app
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' > deploy/Kptfile
map setters 'host: change-me' > deploy/setters.yaml
field='change-me # kpt-set: ${host}'
map web "host: $field" > deploy/web.yaml; release v1.0.0
map web "host: $field" "backup: $field" > deploy/web.yaml; release v1.0.1
cd "$W"; team; encrypt app/setters.yaml; quietly get $U/app.git/deploy@v1.0.0 app
sed -i s/change-me/db.example.org/ app/setters.yaml app/web.yaml; save get
locked_clone; run check app || fault "check calls the ciphertext invalid"
run update app@v1.0.1; finished
grep -q 'Verdict: clean' "$W/out" || exit 0
grep -q 'backup: db.example.org' app/web.yaml || fault "the new field has upstream's placeholder, and the update is clean"
exit 0
