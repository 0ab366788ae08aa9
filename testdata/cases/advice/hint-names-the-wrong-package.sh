#!/bin/bash
# A user expects: at the repository's root, `protect Deployment NAME FIELD` advises a command that works.
# The repository has a second package, whose name sorts first.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
for name in alpha mailer; do mkdir app/$name; deployment $name example.org/$name:1.0.0 > app/$name/$name.yaml; done; release v1.0.0
team; quietly get "$U/app.git/mailer@v1.0.0" mailer; trigger && quietly get "$U/app.git/alpha@v1.0.0" alpha; save get
run protect Deployment mailer image
advice=$(grep -o 'pkgupdate protect .* image' "$W/out" | head -1)
[ -n "$advice" ] || fault "no command is advised"
eval "run ${advice#pkgupdate }" || fault "the advised command fails"
grep -qs protect mailer/pkgupdate.* || fault "the mailer has no protection"
exit 0
