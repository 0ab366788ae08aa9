#!/bin/bash
# A user expects: if both branches renamed a file, and I choose one name, the kustomization lists
# that name and no other. Plain Git stops in the kustomization, so the old entry cannot be overlooked.
. "$(dirname "$0")/../prelude.sh" || exit 2
head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
workload() { head "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
# Merges the branch in a copy, gives one answer to every question, and commits.
merge_answering() { rm -rf "$W/try"; cp -a "$W/team" "$W/try"; cd "$W/try"; git update-index -q --refresh; echo "--- answering $2" >> "$W/out"
  record git merge --no-edit "$1" && return; printf "%s\n" $2 $2 $2 $2 | timeout 120 script -qec "$PKG resolve" /dev/null >> "$W/out" 2>&1; record git commit --no-edit; }
listed() { sed -n 's/^ *- //p' "$1/kustomization.yaml" | sort | xargs; }
account() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: %s\n' "$1"; }
upstream; cd app; mkdir agent; workload DaemonSet agent > agent/node.yaml; account agent > agent/account.yaml
printf 'resources:\n- account.yaml\n- node.yaml\n' > agent/kustomization.yaml; release v1.0.0
file=node.yaml; trigger && file=daemonset.yaml
rm agent/node.yaml; workload DaemonSet agent | sed 's/1.0.0/1.0.1/' > agent/$file
sed -i s/node.yaml/$file/ agent/kustomization.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/agent@v1.0.0" agent; quietly git enable; save get
git switch -qc update; quietly update agent@v1.0.1; save update
git switch -q main; git mv agent/node.yaml agent/workload.yaml; sed -i s/node.yaml/workload.yaml/ agent/kustomization.yaml; save rename
for answer in l u; do merge_answering update $answer
  [ -z "$(git status --porcelain)" ] && [ "$(listed agent)" = "$(ls agent | grep -vi 'kptfile\|kustomization' | xargs)" ] && exit 0
done
fault "with either answer, the kustomization lists a file that is gone: $(listed agent)"
