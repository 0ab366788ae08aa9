#!/bin/bash
# A user expects: a condition that the team put around one document encloses that document alone after
# upstream moved the Namespace to the top, or the update stops. It must not end up around the Namespace.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n'; }
config() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: demo\ndata:\n  level: info\n'; }
{ workload Deployment web; echo ---; config; echo ---; space; } > shop/all.yaml; release v1.0.0
{ space; echo ---; workload Deployment web; echo ---; config; } > shop/all.yaml; release v1.0.1
cd "$W"; team; mkdir shop
{ workload Deployment web; echo '{% if demo %}'; echo ---; config; echo '{% endif %}'; echo ---; space; } > shop/all.yaml
save copy; quietly adopt shop "$U/app.git/shop" --original v1.0.0; save adopt
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] || [ $status = 3 ] || fault "the update fails"
inside=$(sed -n '/{% if/,/{% endif/s/^kind: //p' shop/all.yaml | xargs)
[ "$inside" = ConfigMap ] || fault "the condition encloses: $inside"
[ "$(grep -c ^kind: shop/all.yaml)" = 3 ] || fault "a resource is lost or doubled"
exit 0
