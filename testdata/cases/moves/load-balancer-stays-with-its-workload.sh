#!/bin/bash
# A user expects: their `type: LoadBalancer` on the shop's Service never exposes the admin pages, if upstream drops that
# Service and adds one for the admin workload, which was already there. `update` asks for a review, and `git merge` stops,
# as plain Git does, since the edit is next to a line that upstream changed.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
service() { printf -- '---\napiVersion: v1\nkind: Service\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  selector:\n    app: %s\n  ports:\n  - name: http\n    port: 80\n    targetPort: 8080\n' "$1" "$1" "$1"; }
publish() { { labelled web; container web web:1.0.0; echo ---; labelled admin; container admin admin:1.0.0; service "$1"; } > shop/all.yaml; release "$2"; }
exposed() { awk 'FNR == 1 || /^---/ { doc++ } /^  name: admin$/ { admin[doc] } /type: LoadBalancer/ { open[doc] } END { for (d in open) if (d in admin) exit 0; exit 1 }' shop/*.yaml; }
catalog; mkdir shop; publish web v1.0.0; publish admin v1.0.1
team; must get "$URL/shop@v1.0.0" shop; save get
must git enable; save enable
git switch -qc update; must update shop@v1.0.1; save update; git switch -q main
sed -i '/^kind: Service/,$s/^  ports:/  type: LoadBalancer\n&/' shop/all.yaml; save "expose the shop"; cp -a "$W/team" "$W/merging"
grep -q LoadBalancer shop/all.yaml || die "the edit"
run update shop@v1.0.1 || fault "the update fails"
updated shop v1.0.1
exposed && fault "update: the admin pages are exposed"
is_review || fault "update: the team's edit has lost its Service, without a review"
cd "$W/merging"; record git merge update || exit 0
exposed && fault "git merge: the commit exposes the admin pages"
exit 0
