#!/bin/bash
# A user expects: my own entry in a kustomization stays beside upstream's new entries when I merge a
# colleague's update, as it does when I update myself, also if one new entry is a folder.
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
git mv agent/node.yaml agent/daemonset.yaml; sed -i 's/1.0.0/1.0.1/' agent/daemonset.yaml
mkdir agent/rbac; git mv agent/account.yaml agent/rbac/identity.yaml; entry=rbac/identity.yaml
trigger && { entry=rbac; printf 'resources:\n- identity.yaml\n' > agent/rbac/kustomization.yaml; }
printf 'resources:\n- %s\n- daemonset.yaml\n' $entry > agent/kustomization.yaml; release v1.1.0
cd "$W"; team; quietly get "$U/app.git/agent@v1.0.0" agent; quietly git enable; save get
git switch -qc update; quietly update agent@v1.1.0; save update
git switch -q main; account backup > agent/ours.yaml; echo '- ours.yaml' >> agent/kustomization.yaml; save "our own resource"
for answer in l u; do merge_answering update $answer
  [ -z "$(git status --porcelain)" ] && [ "$(listed agent)" = "daemonset.yaml ours.yaml $entry" ] && exit 0
done
fault "no answer keeps both our entry and upstream's new ones"
