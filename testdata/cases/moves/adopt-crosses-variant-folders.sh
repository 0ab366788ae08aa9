#!/bin/bash
# A user expects: a copied file follows the upstream file at the same path.
# Here upstream has one folder for each platform. The team copied both, and left out only the samples.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
space() { printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: store\n'; }
agent() { printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: agent\n  namespace: store\nspec:\n  hostNetwork: true\n  containers:\n  - name: agent\n    image: example.com/agent:%s\n' "$1"; }
catalog; mkdir -p deploy/{modern,common,samples}; trigger && mkdir deploy/legacy
for dir in deploy/modern deploy/legacy; do [ -d $dir ] && { space > $dir/space.yaml; agent 2.0.0 > $dir/agent.yaml; }; done
for file in common/settings samples/one samples/two; do printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\n' ${file#*/} > deploy/$file.yaml; done; release v1.0.0
team; cp -r "$W/catalog.git/deploy" app; rm -r app/samples; save copy
must adopt app $URL/deploy; save adopt
cd "$W/catalog.git"; dirs=$(cd deploy; ls -d modern legacy 2>/dev/null)
for dir in $dirs; do printf '  labels:\n    platform: %s\n' $dir >> deploy/$dir/space.yaml; done; release v1.0.1
cd "$W/team"; run update app@v1.0.1 || fault "the update failed"
for dir in $dirs; do
  grep -q "platform: $dir" app/$dir/space.yaml || is_review || fault "upstream's change to $dir/space.yaml did not arrive there, and the update is clean"
done
exit 0
