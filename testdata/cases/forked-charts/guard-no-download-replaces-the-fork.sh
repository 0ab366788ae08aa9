#!/bin/bash
# What must hold: the fork is unpacked in `charts/`, while the parent's entry still names upstream's chart repository.
# No update puts upstream's unedited archive beside the fork. A pin that a robot raised beforehand stays, also after `undo`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
serve_repository
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
publish relay
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" mail/charts/relay; sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' mail/charts/relay/templates/deployment.yaml
for pin in 1.4.0 1.4.1; do
  parent mail; dependency mail relay $pin "$CHARTS"; save "pin $pin"; run update mail/charts/relay@v1.4.1 || fault "the update fails"
  [ "$(ls mail/charts)" = relay ] || fault "there is an archive beside the fork"
  [ $pin = 1.4.0 ] || clean || fault "a pin that fits stops the update"
  helm template web mail | grep -q minReadySeconds || fault "the edit is not deployed"
  run undo mail/charts/relay; [ -z "$(git status --porcelain)" ] || fault "undo does not restore the pin $pin"
done
exit 0
