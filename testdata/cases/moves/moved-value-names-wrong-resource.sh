#!/bin/bash
# A user expects: if a claim that the team deleted returns under a new name, the warning names that claim.
. "$(dirname "$0")/../prelude.sh" || exit 2
claims() { local suffix=$1 name; shift; for name; do printf -- '---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: shop-%s%s\nspec:\n  accessModes: [ReadWriteOnce]\n  resources:\n    requests:\n      storage: 10Gi\n' "$name" "$suffix"; done; }
names="database thumbnails uploads"; trigger || names="thumbnails database uploads"
upstream; cd app || die cd
mkdir shop; printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: shop\n' > shop/account.yaml
for name in $names; do claims -pvc $name > shop/$name.yaml; done; release v1.0.0
for name in $names; do rm shop/$name.yaml; done; claims "" $names > shop/persistence.yaml; release v1.1.0
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get; rm shop/thumbnails.yaml; save "no thumbnails"
$PKG update shop@v1.1.0 --format json > "$W/json" 2> "$W/out" < /dev/null || fault "the update fails"
grep -q 'name: shop-thumbnails' shop/*.yaml || exit 0   # the deletion followed
python3 - "$W/json" >> "$W/out" <<'END' || fault "no warning names the claim that returned, or moved-value names only a different one"
import json, sys
def found(value):
    if isinstance(value, dict):
        if value.get("check") in ("moved-value", "deleted-returns"):
            yield json.dumps(value)
        value = list(value.values())
    if isinstance(value, list):
        for child in value:
            yield from found(child)
texts = [text.replace("shop-thumbnails-pvc", "THE-OLD-ONE") for text in found(json.load(open(sys.argv[1])))]
print(*texts, sep="\n")
sys.exit(not texts or not all("shop-thumbnails" in text for text in texts))
END
exit 0
