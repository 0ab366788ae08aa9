#!/bin/bash
# A user expects: `replay` copies an edit between two copies of one upstream package, also if Porch wrote one's directory short.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/web
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n' > app/deploy/web/Kptfile
map web 'level: info' > app/deploy/web/web.yaml; release v1.0.0
team; must get "$U/app.git/deploy/web@v1.0.0" north; must get "$U/app.git/deploy/web@v1.0.0" south
trigger && sed -i 's|directory: /deploy/web|directory: web|' north/Kptfile
save get
sed -i 's/level: info/level: debug/' north/web.yaml; save edit
run replay HEAD --onto south
has south/web.yaml 'level: debug'
