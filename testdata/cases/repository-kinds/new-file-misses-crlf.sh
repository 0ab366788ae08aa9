#!/bin/bash
# A user expects: each command writes the line endings of a checkout, so that `core.safecrlf` lets Git add its files.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map first 'key: a' > app/deploy/first.yaml; map gone 'key: a' > app/deploy/gone.yaml
echo '*.sh eol=lf' > app/deploy/.gitattributes; echo 'echo 1' > app/deploy/first.sh; release v1.0.0
map first 'key: b' > app/deploy/first.yaml; map gone 'key: b' > app/deploy/gone.yaml
map second 'key: a' > app/deploy/second.yaml; echo 'date' > app/deploy/second.sh; release v1.0.1
for n in 0 1; do mkdir -p site/v1.0.$n; map web "key: value$n" > site/v1.0.$n/web.yaml; done; serve_folder site
team; git config core.autocrlf true; git config core.safecrlf true; git remote add origin https://github.com/acme/team
writes() {
  run "$@" || fault "$* failed"
  record git add -A || fault "Git refuses the files of: $*"
  git commit -q --no-verify --allow-empty -m "$1" || die commit
}
writes get $U/app.git/deploy@v1.0.0 app
cp -R app copy; rm copy/Kptfile app/gone.yaml; save copy
writes update app@v1.0.1 --commit; committed app/second.yaml; committed app/second.sh
writes choose app --on-conflict upstream
writes protect --package app first.yaml
writes adopt copy $U/app.git/deploy
writes get "http://127.0.0.1:$PORT/{version}/web.yaml@v1.0.0" download
writes update download@v1.0.1 --commit; committed download/web.yaml value1
mkdir own; writes init own
writes git enable
writes setup --offline --install-from "git+$U/pkgupdate@v1.0.0"; committed .github
exit 0
