#!/bin/bash
# What must hold: a review if their own copy of a Deployment keeps the image that upstream leaves,
# although the update changes nothing in the file of that copy.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
catalog; mkdir shop; for name in web queue mail; do workload Deployment $name > shop/$name.yaml; done; release v1.0.0
sed -i 's/web:1.0.0/web:1.0.1/' shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; workload Deployment front-eu web > shop/front-eu.yaml; save copy
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && grep -q front-eu "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the copy"
grep -q web:1.0.1 shop/front-eu.yaml || fault "clean, but the copy keeps the old image"
exit 0
