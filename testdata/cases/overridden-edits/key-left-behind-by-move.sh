#!/bin/bash
# Upstream moves all settings of a map one level down. The team's added setting stays at the old
# level, where nothing reads it. Git would conflict, so the update must not be clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
config() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: net\ndata:\n  net.json: |\n'; sed 's/^/    /'; }
config > app/deploy/net.yaml <<K
{
  "name": "pods",
  "driver": "switch",
  "device": "sw0",
  "gateway": true
}
K
release v1.0.0
config > app/deploy/net.yaml <<K
{
  "name": "chain",
  "plugins": [
    {
      "name": "pods",
      "driver": "switch",
      "device": "sw0",
      "gateway": true
    }
  ]
}
K
release v1.1.0
get v1.0.0
trigger && sed -i 's/^\( *\)"device".*/&\n\1"mtu": 1400,/' app/net.yaml
save edit
must update app@v1.1.0
needs_review collision
has app/net.yaml '"plugins"'
trigger && says 'mtu' && says '`plugins\[0\]`'
exit 0
