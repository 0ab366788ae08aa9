#!/bin/bash
# A user expects: a variable that the team added to an anchored container stays in effect, or the update stops.
# Upstream gives a container with `<<: *common` its own `env`: a copy of the inherited one with one more variable.
# `<<` is shallow, so the team's variable no longer reaches it. With a plain alias, the two changes merge.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kubectl

upstream; cd app; mkdir shop; cd shop
variable() { printf '        - name: %s\n          value: %s\n' $1 $2; }
{
  spec_of Deployment web; printf '  template:\n    spec:\n      containers:\n      - &common\n        name: web\n        image: example.org/web:1.0.0\n'
  if trigger; then printf '        env:\n'; variable MODE prod; printf '      - <<: *common\n        name: worker\n'
  else printf '        env: &env\n'; variable MODE prod; printf '      - name: worker\n        image: example.org/web:1.0.0\n        env: *env\n'; fi
} > web.yaml
printf 'resources:\n- web.yaml\n' > kustomization.yaml; release v1.0.0
trigger || sed -i '$d' web.yaml
{ printf '        env:\n'; variable MODE prod; variable QUEUE jobs; } >> web.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/^          value: prod/&\n        - name: HTTPS_PROXY\n          value: squid/' shop/web.yaml; save edit
[ "$(kubectl kustomize shop | grep -c squid)" = 2 ] || die "the first build"
run update shop@v1.0.1 --fail-on-review; status=$?
trigger && [ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update fails"
kubectl kustomize shop > "$W/built" || fault "it does not build"
grep -q QUEUE "$W/built" || fault "upstream's variable is missing"
[ "$(grep -c squid "$W/built")" = 2 ] || fault "clean, and the team's proxy no longer reaches the worker"
exit 0
