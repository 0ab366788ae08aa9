#!/bin/bash
# What must hold: inside a package, `update @VERSION` updates it; and of two packages, each gets its own version.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
publish() { workload Deployment relay | sed "s/:1.0.0/:$1/" > relay/app.yaml; release "v$1"; }
catalog; mkdir relay; publish 1.0.0; publish 1.0.1; publish 1.0.2
team; quietly get "$URL/relay@v1.0.0" a; quietly get "$URL/relay@v1.0.0" b; save get
(cd a && record $PKG update @v1.0.1) && grep -q relay:1.0.1 a/app.yaml || fault "a lone version is refused"
save one
record $PKG update a b@v1.0.2 || fault "two packages are refused"
grep -q relay:1.0.1 a/app.yaml && grep -q relay:1.0.2 b/app.yaml || fault "a package got the other's version"
exit 0
