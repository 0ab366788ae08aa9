#!/bin/bash
# A user expects: an Ingress that I deleted, but have not committed, stays deleted when I pull with --autostash an
# update that moved it to a file of its own, or the pull stops. Git without the driver stops with a conflict.
# CONTROL=1 leaves out the trigger: the driver.
. "$(dirname "$0")/../prelude.sh" || exit 2
ingress() { printf 'apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: console\nspec:\n  defaultBackend:\n    service:\n      name: console\n      port:\n        number: 80\n'; }
upstream; cd app; mkdir console; { workload Deployment console; echo ---; ingress; } > console/all.yaml; release v1.0.0
workload Deployment console | sed 's/1.0.0/1.0.1/' > console/all.yaml; ingress > console/ingress.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/console@v1.0.0" console; trigger && quietly git enable; save get
git switch -qc update; quietly update console@v1.0.1; save update; git switch -q main
sed -i '/^---/,$d; s/^spec:/&\n  replicas: 3/' console/all.yaml
record git pull --autostash --ff-only . update
[ -n "$(git ls-files --unmerged)" ] && exit 0
record git commit --all --message "No way in from outside" || exit 0
git grep -q 'kind: Ingress' HEAD -- console && fault "the deleted Ingress is committed again, and nothing stopped"
exit 0
