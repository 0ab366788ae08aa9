#!/bin/bash
# A user expects: Markdown shows no part of an image's path that only a private file has.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web; kptfile_with_setters > web/Kptfile; map setters 'registry: quay.example.com/acme' > web/setters.yaml
image() { deployment $1 "quay.example.com/acme/$1:1.0 # kpt-set: \${registry}/$1:1.0"; }
image web > web/app.yaml; release v1.0.0; image sweeper >> web/app.yaml; release v1.1.0
cd "$W"; team; encrypt web/setters.yaml web/app.yaml; must get $U/app.git/web@v1.0.0 web
trigger && path=payments || path=acme
perl -pi -e "s#quay.example.com/acme#harbor.wrenfield.example/$path#" web/setters.yaml; must render web; save fetch
run update web@v1.1.0 --render --dry-run --format markdown || fault "the report failed"
! grep -qE 'payments|wrenfield' "$W/out" || fault "the Markdown shows a part of the private image"
grep -q 'sweeper' "$W/out" || fault "the report lacks the change"
exit 0
