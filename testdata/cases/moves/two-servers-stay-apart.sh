#!/bin/bash
# A user expects: their flag for one database never reaches another, if upstream replaces the database and the two
# containers share only boilerplate and the word "server". `update` asks for a review, and `git merge` stops,
# as plain Git does, since the edit is next to a line that upstream changed.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
service() { printf -- '---\napiVersion: v1\nkind: Service\nmetadata:\n  name: %s\nspec:\n  selector:\n    app: %s\n  ports:\n  - port: %s\n' "$1" "$1" "$2"; }
publish() { { labelled "$1"; hardened "$1" "$1:$2" "$3"; service "$1" "$3"; } > shop/all.yaml; release "$4"; }
passed() { awk 'FNR == 1 || /^---/ || /^ *- name:/ { part++ } /image: .*pebble-server/ { new[part] } /--acorn-cache/ { flag[part] } END { for (p in flag) if (p in new) exit 0; exit 1 }' shop/*.yaml; }
catalog; mkdir shop; publish acorn-server 7.0 7017 v1.0.0; publish pebble-server 0.6 9260 v1.0.1
team; must get "$URL/shop@v1.0.0" shop; save get
must git enable; save enable
git switch -qc update; must update shop@v1.0.1; save update; git switch -q main
sed -i 's/^        image: .*/&\n        args: [--acorn-cache=2]/' shop/all.yaml; save "a larger cache"; cp -a "$W/team" "$W/merging"
grep -q acorn-cache shop/all.yaml || die "the edit"
run update shop@v1.0.1 || fault "the update fails"
updated shop v1.0.1
passed && fault "update: the new database has the old one's flag"
is_review || fault "update: the team's flag has lost its database, without a review"
cd "$W/merging"; record git merge update || exit 0
passed && fault "git merge: the commit gives the new database the old one's flag"
exit 0
