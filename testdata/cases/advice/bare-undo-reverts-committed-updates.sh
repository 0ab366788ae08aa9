#!/bin/bash
# A user expects: `pkgupdate undo` at the root takes back the update just made, or asks which package is meant.
# It must not also revert another package whose update was committed earlier.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  template:\n    spec:\n      containers:\n        - name: main\n          image: acme/%s:%s\n' "$1" "$1" "$2"; }
catalog; mkdir dns web
for v in 1.0.0 1.0.1; do deployment dns $v > dns/dns.yaml; deployment web $v > web/web.yaml; release v$v; done
team; must get $URL/dns@v1.0.0; must get $URL/web@v1.0.0; save fetch
if trigger; then must update dns@v1.0.1; save "Update dns"; fi
echo notes > NOTES; save "Other work"
must update web@v1.0.1
run undo
[ -z "$(git status --porcelain -- dns)" ] || fault "undo reverted the committed update of dns"
has web/web.yaml web:1.0.0
trigger && says "pkgupdate undo dns"
exit 0
