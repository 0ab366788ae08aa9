#!/bin/bash
# A user expects: the entries that pkgupdate prints for lefthook.yml, a shared file, let a colleague without pkgupdate commit,
# as its own hook block does. lefthook gives each entry to sh, so this script does too.
. "$(dirname "$0")/../prelude.sh" || exit 2
team; mkdir web; printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n' > web/Kptfile
printf 'pre-commit:\n  jobs:\n    - run: "true"\n' > lefthook.yml; save add
quietly git enable
sed -n 's/^ *- run: //p' "$W/log" | sed "s/^'\(.*\)'$/\1/" > "$W/entries"
has "$W/entries" "hook run pre-commit"
git clone -q . "$W/colleague" && cd "$W/colleague" || die clone
echo hello > README; git add README
mkdir "$W/bin"; for tool in git sh tr sed dirname; do ln -s "$(command -v $tool)" "$W/bin/" || die "$tool"; done
trigger || { printf '#!/bin/sh\nPATH="%s" exec %s "$@"\n' "$PATH" "$PKG" > "$W/bin/pkgupdate"; chmod +x "$W/bin/pkgupdate"; }
while read -r entry; do record env PATH="$W/bin" sh -c "$entry" || fault "'$entry' fails in a clone without pkgupdate"; done < "$W/entries"
! trigger || says 'warning: pkgupdate cannot be started'
