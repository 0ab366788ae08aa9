#!/bin/bash
# What must hold: a generator repeats a phrase of its Secret inside an argument and a config file. The team deleted
# that Secret. When the phrase changes, the unedited copies follow without a collision.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
generate() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: blog\nstringData:\n  title: %s\n---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: site\ndata:\n  flags: --banner=Welcome to %s\n  site.ini: |\n    [site]\n    heading = %s (staff only)\n' "$1" "$1" "$1"; }
generate 'Acme Staff Portal' > one.yaml; generate 'Acme People Portal' > two.yaml
team; quietly get --from "$W/one.yaml" blog@v1.0.0
file=$(grep -l 'kind: Secret' blog/*.yaml) || die "no Secret"
if grep -q 'kind: ConfigMap' "$file"; then sed -i '1,/^---$/d' "$file"; else rm "$file"; fi
grep -q 'kind: Secret' blog/*.yaml && die "the Secret is still there"; save start
record $PKG update blog@v1.0.1 --from "$W/two.yaml" --on-conflict fail || fault "copies that the team never edited collide"
[ "$(cat blog/*.yaml | grep -c 'Acme People Portal')" = 2 ] || fault "the copies did not follow"
exit 0
