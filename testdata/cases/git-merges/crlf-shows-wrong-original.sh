#!/bin/bash
# A user expects: the row `original` shows the same in a CRLF checkout.
. "$(dirname "$0")/../prelude.sh" || exit 2
team_with_driver; trigger && git config core.autocrlf true
git config core.safecrlf false
both() {
  printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: web\nrules:\n- apiGroups: [""]\n  resources: [%s]\n  verbs: [get]\n' "$1"
  deployment web "$2"
}
both a web:1 > web.yaml; save base
git switch -qc other; both b web:2 > web.yaml; save theirs; git switch -q main
both a web:3 > web.yaml; save ours
record git merge other && die "no conflict"
echo q | script -qec "$PKG resolve" /dev/null > "$W/out"
says 'original +image: web:1'
exit 0
