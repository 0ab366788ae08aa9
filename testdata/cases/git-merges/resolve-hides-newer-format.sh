#!/bin/bash
# A user expects: if a colleague's newer release wrote .pkgupdate-base, `resolve` says to upgrade, as
# `update` and `check` do, instead of asking which branch's lines of that generated file to keep.
. "$(dirname "$0")/../prelude.sh" || exit 2
team_with_driver
output() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  size: "%s"\n  mode: %s\n' "$1" "$2" > "$W/output.yaml"; }
output 1 slow; quietly get --from "$W/output.yaml" app; save start
git switch -qc colleague; output 2 slow; quietly update app --from "$W/output.yaml"
if trigger; then sed -i '1s/[0-9][0-9]*\(\r*\)$/999\1/' app/.pkgupdate-base; fi   # what a later release writes
head -1 app/.pkgupdate-base | grep -q pkgupdate-base || die header
git add -A && git commit -q --no-verify -m theirs || die commit
git switch -q main; output 1 fast; quietly update app --from "$W/output.yaml"; save mine
git merge --no-edit colleague > /dev/null 2>&1
need script
printf 'q\n' | script -qec "$PKG resolve" /dev/null > "$W/out" 2>&1
trigger || exit 0
grep -q -i -E 'upgrade|newer (pkgupdate|release)|format-too-new' "$W/out" || fault "resolve does not say that a newer release is needed"
exit 0
