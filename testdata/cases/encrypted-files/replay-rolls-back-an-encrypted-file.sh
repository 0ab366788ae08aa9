#!/bin/bash
# A user expects: when I replay my commit to get an overwritten edit back, the git-crypt file that this commit also changed keeps
# my later password and upstream's new key, or the replay reports a collision.
# CONTROL=1 leaves out the trigger: the file is not encrypted.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir shop; { object v1 Secret shop; printf 'stringData:\n  user: shop\n  host: db\n  password: change-me\n'; } > shop/secret.yaml
{ object apps/v1 Deployment shop; printf 'spec:\n  replicas: 1\n'; } > shop/app.yaml; release v1.0.0
echo '  region: north' >> shop/secret.yaml; sed -i 's/replicas: 1/replicas: 2/' shop/app.yaml; release v1.0.1
cd "$W"; team; trigger && encrypt shop/secret.yaml; must get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/user: shop/user: ours/' shop/secret.yaml; sed -i 's/replicas: 1/replicas: 5/' shop/app.yaml; save customise; commit=$(git rev-parse HEAD)
sed -i s/change-me/Rk4vNp82XqLs/ shop/secret.yaml; save rotate; must update shop@v1.0.1; save update
grep -q region shop/secret.yaml || die "the update lacks the new key"
$PKG replay $commit --onto shop --format json > "$W/out" 2> /dev/null < /dev/null; status=$?
grep -q Rk4vNp82XqLs shop/secret.yaml && grep -q region shop/secret.yaml && exit 0
[ $status != 0 ] || grep -q '"kind": *"collision"' "$W/out" && trigger && exit 0
fault "the later password and upstream's key are gone, without a collision"
