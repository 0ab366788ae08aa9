#!/bin/bash
# A user expects: reports hide the content of a file that a secretGenerator reads, as they hide its literals.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
VALUE=Lw5pDz27MfQh
version() { if trigger; then echo $1 > db/db.txt; printf 'secretGenerator:\n- name: db\n  files:\n  - password=db.txt\n'
  else printf 'secretGenerator:\n- name: db\n  literals:\n  - login=%s\n' $1; fi > "$W/generator"; { lists app.yaml; cat "$W/generator"; } > db/kustomization.yaml; release $2; }
catalog; mkdir db; workload_at Deployment db > db/app.yaml; version change-me v1.0.0; version replace-this v1.0.1
team; quietly get "$URL/db@v1.0.0" db; sed -i s/change-me/$VALUE/ db/*; save start
shown=; look() { grep $VALUE >> "$W/out" && shown="$shown $1"; }
for format in text markdown json; do $PKG update db@v1.0.1 --dry-run --format $format > "$W/report" 2>&1 < /dev/null || die "no $format report"; look $format < "$W/report"; done
look diff < <($PKG diff db 2>&1)
$PKG update db@v1.0.1 --commit > /dev/null 2>&1 < /dev/null; look message < <(git log --format=%B)
[ -z "$shown" ] || fault "the password is shown by:$shown"
exit 0
