#!/bin/bash
# A user expects: if they replaced upstream's RBAC proxy by a login proxy, then theirs keeps its image when upstream
# raises its own. The two images share only the word "proxy".
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
app() { labelled shop; container main "shop:$1"; hardened "$2" "$3" "$4"; echo "        args: [$5]"; }
catalog; mkdir shop
app 1.0.0 rbac-proxy rbac-proxy:3.0 2020 --config=/etc/rbac.conf > shop/app.yaml; release v1.0.0
app 1.0.1 rbac-proxy rbac-proxy:3.1 2020 --config=/etc/rbac.conf > shop/app.yaml; release v1.0.1
team; must get "$URL/shop@v1.0.0" shop; save get
app 1.0.0 login-proxy login-proxy:7.6 4180 --backend=127.0.0.1:8080 > shop/app.yaml; save "another proxy"
run update shop@v1.0.1 || fault "the update fails"
updated shop v1.0.1
grep -q 'shop:1.0.1' shop/app.yaml || fault "the release did not arrive"
grep -A1 'name: login-proxy' shop/app.yaml | grep -q 'login-proxy:7.6' || fault "the proxy has lost its image"
grep -q rbac-proxy shop/app.yaml && fault "the RBAC proxy is back"
exit 0
