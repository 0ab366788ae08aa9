#!/bin/bash
# A user expects: `outdated` says that the package is behind, or that it cannot tell.
# Here Porch cloned it from a branch of a repository that is registered with the directory apps/edge, which Porch leaves out.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n'; }
source_of() { printf '%s:\n  type: git\n  git:\n    repo: %s\n    directory: %s\n    ref: main\n' "$1" $U/app.git $directory; }
upstream; cd app; mkdir -p apps/edge/web; kptfile > apps/edge/web/Kptfile
map web 'level: old' > apps/edge/web/config.yaml; save one; first=$(git rev-parse HEAD)
map web 'level: new' > apps/edge/web/config.yaml; save two; cd ..
trigger && directory=web || directory=apps/edge/web
team; mkdir web; map web 'level: old' > web/config.yaml
{ kptfile; source_of upstream; source_of upstreamLock; echo "    commit: $first"; } > web/Kptfile; save clone
run outdated --exit-code && fault "upstream changed the package, but outdated exits 0"
says 'web.*1 commit'
git clone -q --bare . ../cluster.git; git remote add origin ../cluster.git
mkdir ../fleet; cd ../fleet
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories:\n- url: %s\n' $U/cluster.git > fleet.yaml
must fleet status; says 'apps/edge/web.*1 commit'
must fleet update; says '1 handed in'
cd ../team; must bot --branch up
git -C ../cluster.git grep -q 'level: new' up || git grep -q 'level: new' up || fault "the bot did not update it"
