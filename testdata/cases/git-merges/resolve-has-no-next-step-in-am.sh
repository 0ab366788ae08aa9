#!/bin/bash
# A user expects: after resolve has staged a conflict of git am, it names the command that goes on, as the guide says.
# The control makes the same conflict with cherry-pick.
. "$(dirname "$0")/../prelude.sh" || exit 2
team; mkdir web; printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n' > web/Kptfile
size() { map web "size: $1" > web/web.yaml; }
size one; quietly git enable; save add
git switch -qc other; size two; save two; git format-patch -q -1 -o "$W/patches" || die patch
git switch -q main; size three; save three
if trigger; then verb=am; record git am -3 "$W"/patches/*; else verb=cherry-pick; record git cherry-pick other; fi && die "no conflict"
size four; must resolve; says "next: git $verb --continue"
record git $verb --continue || fault "the advised command failed"
committed web/web.yaml 'size: four'
