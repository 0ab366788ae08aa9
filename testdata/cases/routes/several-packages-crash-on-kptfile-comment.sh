#!/bin/bash
# A user expects: `update --all` updates every package, although upstream adds a comment to its Kptfile.
. "$(dirname "$0")/../prelude.sh" || exit 2
package() {
  printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\ninfo:\n%b  description: a web server\n' "$2" > app/deploy/Kptfile
  map web "level: $1" > app/deploy/web.yaml
}
upstream; package old ''; release v1.0.0
if trigger; then package new '  # shown in the catalog\n'; else package new ''; fi; release v1.0.1
get v1.0.0; for n in 2 3 4 5 6 7 8; do cp -R app app$n; done; save copies
run update --all @latest || fault "the update failed"
for copy in app*; do has "$copy/web.yaml" 'level: new'; done
exit 0
