#!/bin/bash
# A user expects: a deleted version label stays deleted without a collision, as in 0.12.0.
# Here the team also added an init container, with the same image as the main one.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
pod() { web | sed "s|^  name: web|&\\
  labels:\\
    app: web\\
    app.kubernetes.io/version: $1|"; printf '      - name: web\n        image: example.com/web:%s\n' "$1"; }
catalog; mkdir app; pod 1.0.0 > app/web.yaml; release v1.0.0
pod 1.0.1 > app/web.yaml; release v1.0.1
team; must get $URL/app@v1.0.0 app; save get
sed -i.bak '/kubernetes.io\/version/d' app/web.yaml; rm app/*.bak
trigger && printf '      initContainers:\n      - name: migrate\n        image: example.com/web:1.0.0\n' >> app/web.yaml; save edit
update app@v1.0.1
grep -q 'web:1.0.1' app/web.yaml || fault "upstream's change did not arrive"
! grep -q collided "$W/out" || fault "the deleted label collides, although its version moved nowhere"
exit 0
