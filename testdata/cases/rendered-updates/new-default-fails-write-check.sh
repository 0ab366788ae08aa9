#!/bin/bash
# A user expects: `update --render` works when a new default of a setter renames an edited resource.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
version() {
  printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n    - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n      configPath: setters.yaml\n' > app/deploy/Kptfile
  map setters "namespace: $1" > app/deploy/setters.yaml
  for name in web job; do
    [ $name = web ] || echo ---
    printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\n  namespace: %s # kpt-set: ${namespace}\ndata:\n  level: info\n' $name $1
    [ $name = job ] || echo "  size: $2"
  done > app/deploy/maps.yaml
}
version example small; release v1.0.0
version sample large; release v1.0.1
get v1.0.0
sed -i 's/namespace: example/namespace: prod/' app/setters.yaml
quietly render app
sed -i 's,level: info,level: warn,' app/maps.yaml  # a hand edit in both documents
save render
run update app@v1.0.1 --render || fault "the update fails"
has app/maps.yaml 'size: large'
has app/maps.yaml 'namespace: prod'
has app/maps.yaml 'level: warn'
has app/maps.yaml 'kpt-merge: sample/job'
