#!/bin/bash
# A user expects: a copy into which the team wrote a template condition still has every resource
# after an update, without a stop, also if upstream moved its first document to the end.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
config() { printf -- 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  %s-host: %s.example.org\n  %s-port: "%s"\n' $1 $1 $1 $1 "${2:-80}"; }
{ config cart; echo ---; config mail; echo ---; config search; echo ---; config web; } > shop/all.yaml; release v1.0.0; cp -r shop "$W/copy"
if trigger; then { config mail 25; echo ---; config search; echo ---; config web; echo ---; config cart; } > shop/all.yaml
else sed -i 's/mail-port: "80"/mail-port: "25"/' shop/all.yaml; fi; release v1.0.1
cd "$W"; team; cp -r "$W/copy" shop
sed -i 's|  web-host: .*|{% if remote %}\n  web-host: {{ web_host }}\n{% endif %}|' shop/all.yaml; save copy
quietly adopt shop "$U/app.git/shop" --original v1.0.0; save adopt
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && record $PKG update shop@v1.0.1
for name in cart mail search web; do
  count=$(grep -c "^  name: $name" shop/all.yaml)
  [ "$count" = 1 ] || fault "the file has $count ConfigMaps named $name"
done
grep -q 'web-host: {{ web_host }}' shop/all.yaml || fault "the expression is gone"
grep -q 'mail-port: "25"' shop/all.yaml || fault "upstream's change is missing"
[ $status = 0 ] || fault "a needless stop, exit $status"
exit 0
