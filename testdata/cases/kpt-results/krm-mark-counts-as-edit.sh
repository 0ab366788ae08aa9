#!/bin/bash
# A user expects: the mark that the current kpt puts on Config Connector resources ("krm-pkg"; beta.56 wrote
# "kpt-pkg") is no edit, so a grant that upstream withdrew goes, and the blueprint version follows.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n'; }
upstream() { git init -q up.git && cd up.git && mkdir p || die upstream; }
release() { save "$1"; git tag "$1"; }
UP=https://git.example.com/acme/up.git/p
grant() { printf 'apiVersion: iam.cnrm.cloud.google.com/v1beta1\nkind: IAMPolicyMember\nmetadata:\n  name: %s\n  annotations:\n    cnrm.cloud.google.com/blueprint: acme/%s\nspec:\n  role: roles/%s\n' "$1" "$2" "$1"; }
upstream; kptfile > p/Kptfile; grant viewer v1 > p/viewer.yaml; grant owner v1 > p/owner.yaml; release v1.0.0
grant viewer v2 > p/viewer.yaml; rm p/owner.yaml; release v1.0.1
cd "$W"; team; quietly get $UP@v1.0.0
trigger && mark=krm-pkg || mark=kpt-pkg
sed -i "s#acme/v1\$#&,$mark#" p/*.yaml; save 'as kpt pkg get writes it'
record $PKG update p@v1.0.1 || die update
[ ! -e p/owner.yaml ] || fault "the owner grant stays, as 'changed locally'; nobody edited it"
grep -q acme/v2 p/viewer.yaml || fault "the blueprint version stays at v1"
exit 0
