#!/bin/bash
# A parent's replacement reads a resource of a subpackage that has its own upstream.
# A user expects: `update --render` works, or its error advises commands that do.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
cat > app/deploy/Kptfile <<K
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-replacements:v0.1.1
    configPath: link.yaml
K
cat > app/deploy/link.yaml <<K
apiVersion: fn.kpt.dev/v1alpha1
kind: ApplyReplacements
metadata:
  name: link
  annotations: {config.kubernetes.io/local-config: "true"}
replacements:
- source: {kind: ConfigMap, name: db, fieldPath: data.host}
  targets:
  - select: {kind: ConfigMap, name: web}
    fieldPaths: [data.database]
K
map web 'database: none' 'workers: "2"' > app/deploy/web.yaml
mkdir app/db && map db 'host: db.internal' > app/db/db.yaml
release v1.0.0
sed -i 's/"2"/"4"/' app/deploy/web.yaml
release v1.0.1
get v1.0.0
if trigger; then quietly get $U/app.git/db@v1.0.0 app/db; else mkdir app/db; cp ../app/db/db.yaml app/db; fi
quietly render app; save render
has app/web.yaml 'database: db.internal'
run update app@v1.0.1 --render
if trigger; then
  says "a step needs a subpackage"
  says "update without --render, then run .pkgupdate render app."
  quietly update app@v1.0.1; quietly render app
fi
has app/web.yaml 'workers: "4"'
has app/web.yaml 'database: db.internal'
exit 0
