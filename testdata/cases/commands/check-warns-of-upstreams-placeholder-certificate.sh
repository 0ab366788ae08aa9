#!/bin/bash
# A user expects: a fresh, unedited copy passes `check --fail-on-warning`. Upstream ships an expired certificate as a
# placeholder in a caBundle, which its controller replaces when it starts; the user can renew nothing.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
trigger || expired=Cg==
catalog; mkdir gate; webhook $expired > gate/webhook.yaml; release v1.0.0
team; quietly get "$URL/gate@v1.0.0" gate; save get
record $PKG check --fail-on-warning || fault "an unedited copy fails the check"
exit 0
