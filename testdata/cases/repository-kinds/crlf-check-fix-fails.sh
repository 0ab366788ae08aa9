#!/bin/bash
# A user expects: `check --fix` repairs a merge of two updates in a clone with `core.autocrlf=true`.
. "$(dirname "$0")/../prelude.sh" || exit 2
config() { map "$1" "size: s$2" > "app/deploy/$1.yaml"; }
upstream; config web 1; config db 1; release v1.0.0; config web 2; release v1.1.0; config db 3; release v1.2.0
team; trigger && git config core.autocrlf true; get_app v1.0.0
git switch -qc colleague; must update app@v1.2.0; save theirs
git switch -q main; must update app@v1.1.0; save mine
record git merge --no-edit colleague && die "no conflict"
git checkout -q --ours app/Kptfile; save merged
run check --fix app
has app/db.yaml 'size: s1'
exit 0
