#!/bin/bash
# A user expects: `update --render` works, or its error names the setters file or a way to finish.
# Here upstream turns a setter that the team filled in from a string into a list.
. "$(dirname "$0")/../prelude.sh" || exit 2
settings() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  ranges: %b\n' "$1"; }
rule() { printf 'apiVersion: example.com/v1\nkind: Rule\nmetadata:\n  name: allow\nspec:\n  priority: %s\n  sources:%b\n' "$1" "$2"; }
scalar='\n  - 10.1.0.0/16 # kpt-set: ${ranges}'
upstream; kptfile_with_setters > app/deploy/Kptfile
settings 10.1.0.0/16 > app/deploy/setters.yaml; rule 1 "$scalar" > app/deploy/rule.yaml; release v1.0.0
rule 2 "$scalar" > app/deploy/rule.yaml
if trigger; then
  settings '|\n    - 10.1.0.0/16' > app/deploy/setters.yaml
  rule 2 ' # kpt-set: ${ranges}\n  - 10.1.0.0/16' > app/deploy/rule.yaml
fi
release v1.0.1
get v1.0.0; settings 10.9.0.0/16 > app/setters.yaml; save set; quietly render app; save render
run update app@v1.0.1 --render
if trigger; then
  refused function-config; says 'at: .*setters\.yaml'; says 'quoted list'
  settings '"[10.9.0.0/16]"' > app/setters.yaml; save list
  must update app@v1.0.1 --render
fi
has app/rule.yaml 'priority: 2'
has app/rule.yaml '^ *- 10\.9\.0\.0/16'
[ "$(grep -c '/16' app/rule.yaml)" = 1 ] || fault "the list has other items"
