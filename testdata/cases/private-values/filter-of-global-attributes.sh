#!/bin/bash
# A user expects: no output shows the values of a file that Git encrypts, wherever its filter is assigned.
# CONTROL=1 leaves out the trigger: the repository's attributes assign it, instead of the user's own.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'tenant: demo' > app/deploy/web.yaml; release v1.0.0
map web 'tenant: sample' > app/deploy/web.yaml; release v1.0.1
get v1.0.0; encrypt app/web.yaml
trigger && mv .gitattributes "$W/attributes" && git config core.attributesFile "$W/attributes"
sed -i.bak s/demo/northwind/ app/web.yaml; rm app/*.bak; save encrypt
for command in 'status app -v' 'diff app' 'update app@v1.0.1 --dry-run'; do
  must $command -o json; says web.yaml
  grep -q northwind "$W/out" && fault "$command shows the private value"
done
exit 0
