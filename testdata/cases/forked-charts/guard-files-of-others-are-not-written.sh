#!/bin/bash
# What must hold: no update writes a parent chart's file that is a symlink, is ignored, passes through a filter such as
# git-crypt, has the attribute `pkgupdate-ignore`, or belongs to another package.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
parent mail; dependency mail relay 1.4.0 file://vendor/relay
lock mail; rm -r mail/charts; save fork
start() { cd "$W" && rm -rf team && cp -a start team && cd team || die start; }
cp -a "$W/team" "$W/start"
# stays CASE FILE
stays() { save "$1"; cp "$2" "$W/before"; run update mail/vendor/relay@v1.4.1 || fault "the update fails"; cmp -s "$2" "$W/before" || fault "$1: $2 was written"; }
stops() { ! clean || fault "clean, although the parent no longer builds"; }
start; mv mail/Chart.yaml "$W/listing"; ln -s "$W/listing" mail/Chart.yaml; stays symlink "$W/listing"; [ -L mail/Chart.yaml ] || fault "the symlink was replaced"
start; git rm -q --cached mail/Chart.lock; echo Chart.lock >> .gitignore; stays ignored mail/Chart.lock
start; for way in clean smudge; do git config filter.hide.$way 'tr a-zA-Z n-za-mN-ZA-M'; done; echo '/mail/Chart.* filter=hide' > .gitattributes; git add --renormalize .; stays filter mail/Chart.yaml; stops
start; echo '/mail/Chart.* pkgupdate-ignore' > .gitattributes; stays attribute mail/Chart.yaml
cd "$W/app"; parent wrapper; dependency wrapper relay 1.4.0 file://../mail/vendor/relay; release v1.4.2
start; quietly get "$U/app.git/wrapper@v1.4.2" wrapper; stays package wrapper/Chart.yaml; stops
exit 0
