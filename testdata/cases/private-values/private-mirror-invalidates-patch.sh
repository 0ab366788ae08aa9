#!/bin/bash
# A user expects: a patch applies if it only changes the tag of an image from a private mirror, in an ignored file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
for v in 0 1; do deployment web quay.example.com/acme/web:1.$v > app/deploy/app.yaml; release v1.0.$v; done
team; echo app.yaml > .gitignore; get_app v1.0.0
trigger && perl -pi -e 's/quay.example.com/hub.wrenfield.example/' app/app.yaml
must update app@v1.0.1 --dry-run --format markdown
! grep -q wrenfield "$W/out" || fault "the report shows the mirror"
must update app@v1.0.1 --dry-run --format diff
git apply "$W/out" || fault "the patch does not apply"
has app/app.yaml web:1.1
exit 0
