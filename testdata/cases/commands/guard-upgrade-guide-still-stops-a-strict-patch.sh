#!/bin/bash
# What must hold: under the strict verdict, a patch that adds a section to the upgrade guide of its minor version
# needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
app() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: relay\nspec:\n  selector:\n    matchLabels:\n      app: relay\n  template:\n    metadata:\n      labels:\n        app: relay\n    spec:\n      containers:\n      - name: main\n        image: example.org/relay:%s\n' "$1" > relay/app.yaml; }
catalog; mkdir -p relay docs/upgrading; guide=docs/upgrading/1.3-1.4.md
printf '# Upgrading from v1.3 to 1.4\n\n## Faster queue\n\nThe queue is read in batches.\n' > $guide; app 1.4.0; release v1.4.0
app 1.4.1; release v1.4.1
printf '\n## Clients sign in first\n\nThe relay now answers only clients that have signed in.\n' >> $guide; app 1.4.2; release v1.4.2
team; quietly get "$URL/relay@v1.4.0" relay; save start; export PKGUPDATE_VERDICT=strict
record $PKG update relay@v1.4.1 --commit --fail-on-review || fault "a patch without news stops"
record $PKG update relay@v1.4.2 --fail-on-review; [ $? = 3 ] || fault "the added section stops nothing"
exit 0
