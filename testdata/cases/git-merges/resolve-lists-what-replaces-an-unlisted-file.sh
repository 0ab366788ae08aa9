#!/bin/bash
# A user expects: if both branches removed a kustomization's entry, `resolve` asks before it lists a file
# that brings my removed Ingress back, and finishes the merge if nothing does.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; D=$W/app/deploy; workload Deployment web > "$D/web.yaml"
object networking.k8s.io/v1 Ingress web > "$D/ingress.yaml"
printf 'resources:\n- web.yaml\n- ingress.yaml\n' > "$D/kustomization.yaml"; release v1.0.0
workload Deployment web web:1.0.1 > "$D/web.yaml"; release v1.0.1-rc.1
rm "$D/ingress.yaml"; sed -i s/ingress/new/ "$D/kustomization.yaml"
object gateway.networking.k8s.io/v1 HTTPRoute web > "$D/new.yaml"; release v1.0.1
{ map settings 'size: small'; echo ---; object networking.k8s.io/v1 Ingress web; } > "$D/new.yaml"; release v1.0.2
map settings 'size: small' > "$D/new.yaml"; release v1.0.3
get_with_driver v1.0.0
for version in v1.0.1 v1.0.2 v1.0.3; do
  git switch -qc "to-$version" main; quietly update "app@$version"; save update
done
git switch -q main; sed -i /ingress/d app/kustomization.yaml; save unlisted
# open_after VERSION: print the files that `resolve` leaves open.
open_after() { git reset -q --hard; record git merge "to-$1"; run resolve; git diff --name-only --diff-filter=U; }
[ "$(open_after v1.0.1)" = app/kustomization.yaml ] || fault "the successor is listed without a question"
says 'in place of Ingress'
[ "$(open_after v1.0.2)" = app/kustomization.yaml ] || fault "the moved Ingress is listed without a question"
[ -z "$(open_after v1.0.3)" ] || fault "a deletion by both branches stops"
git reset -q --hard; git switch -q to-v1.0.1; record git merge main; run resolve
says 'in place of Ingress'; [ -n "$(git ls-files -u)" ] || fault "the other direction does not ask"
git reset -q --hard; git switch -qc both main; quietly update app@v1.0.1-rc.1; save update
[ "$(open_after v1.0.1)" = app/kustomization.yaml ] || fault "after two updates, the successor is listed"
[ -z "$(open_after v1.0.3)" ] || fault "after two updates, a deletion by both branches stops"
git reset -q --hard; git switch -q main; rm app/ingress.yaml; save deleted
[ "$(open_after v1.0.1)" = app/kustomization.yaml ] || fault "the successor of a deleted file is listed"
exit 0
