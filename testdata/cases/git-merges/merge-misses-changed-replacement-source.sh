#!/bin/bash
# A user expects: `render-pending` if one branch changed a replacement's source, and the other added a target.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-replacements:v0.1.1\n    configPath: replace.yaml\n' > app/deploy/Kptfile
L='  annotations:\n    config.kubernetes.io/local-config: "true"\n'
printf "apiVersion: fn.kpt.dev/v1alpha1\nkind: ApplyReplacements\nmetadata:\n  name: replace\n${L}replacements:\n- source: {kind: ConfigMap, name: input, fieldPath: data.target}\n  targets:\n  - select: {kind: Run}\n    fieldPaths: [spec.target]\n" > app/deploy/replace.yaml
printf "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: input\n${L}data:\n  target: old\n" > app/deploy/input.yaml
add() { printf 'apiVersion: acme.io/v1\nkind: Run\nmetadata:\n  name: %s\nspec:\n  target: old\n' $1 > app/deploy/$1.yaml; }
add a; release v1.0.0; add b; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; save get
git switch -qc ben; must update app@v1.1.0 --render --commit; git switch -q main
sed -i s/old/new/ app/input.yaml; must render app; save target; grep -q ': new' app/a.yaml || die render
if trigger; then git merge ben > "$W/out" 2>&1 || exit 0; else must update app@v1.1.0 --render -q; fi; $PKG check >> "$W/out" 2>&1
grep -q render-pending "$W/out" && exit 0
grep ': old' app/b.yaml && fault "the new resource has the old target, without a warning"
exit 0
