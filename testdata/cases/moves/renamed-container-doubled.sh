#!/bin/bash
# A user expects: one container, with the team's edit, as after a merge with plain Git.
# Here upstream renames the only container, and adds a field to it in the same release.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
box() { web; printf "      - name: $1\n        image: example.com/web:$2\n        ports:\n        - containerPort: 8080\n        env:\n        - name: PORT\n          value: \"8080\"\n        - name: LEVEL\n          value: info\n        - name: THEME\n          value: light\n        resources:\n          requests:\n            memory: 64Mi\n"; }
catalog; mkdir app; box site 1.0.0 > app/web.yaml; release v1.0.0
{ if trigger; then box website 1.0.1; else box site 1.0.1; fi; echo '        workingDir: /srv'; } > app/web.yaml; release v1.0.1
team; must get $URL/app@v1.0.0 app; save get
sed -i.bak 's/value: info/value: warn/' app/web.yaml; rm app/*.bak; save edit
update app@v1.0.1
[ "$(grep -c 'image:' app/web.yaml)" = 1 ] || fault "the pod now has the old and the new container, on one port"
grep -q 'value: warn' app/web.yaml && grep -q 'web:1.0.1' app/web.yaml || is_review || fault "a change was lost"
exit 0
