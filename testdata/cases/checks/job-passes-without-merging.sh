#!/bin/bash
# A user expects: the job for Renovate either merges the raised version or fails. Here the policy has
# the minimum release age that `setup` writes, and the release is new.
. "$(dirname "$0")/../prelude.sh" || exit 2
release() { (cd "$W/catalog" && mkdir -p web && printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: %s\n' "$2" > web/config.yaml && save "$1" && git tag "$1") || die release; }
# The one line that Renovate 44 changes.
raise() { sed -i "0,/\(ref\|version\): $2\b/s//\1: $3/" "$1" && ! git diff --quiet "$1" || die raise; }
# What action.yml runs for the job in docs/ci.md, section Renovate, without its minimum release age of 0.
job() {
  git init -q --bare "$W/origin.git" && git remote add origin "$W/origin.git" && git push -q origin main renovate/web || die push
  git clone -q -b renovate/web "$W/origin.git" "$W/job" && cd "$W/job" || die clone
  PKGUPDATE_ON_CONFLICT=fail record $PKG bot --range=kptfile --branch=renovate/web --requests=none
}
pushed() { git -C "$W/origin.git" show "renovate/web:$1"; }
git init -q catalog && ln -s catalog catalog.git && git init -q team && cd team || die init
release v1.0.0 slow; quietly get https://git.example.com/acme/catalog.git/web@v1.0.0 web
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n' > pkgupdate.policy
trigger && echo 'minimumReleaseAge: 3d' >> pkgupdate.policy
save fetch; release v1.0.1 fast
git switch -qc renovate/web; raise web/Kptfile v1.0.0 v1.0.1; save raise
job || { trigger && refused ref-not-merged && exit 0; cat "$W/out"; die job; }
pushed web/config.yaml | grep -q 'mode: fast' || fault "the job passes, but the branch names v1.0.1 and holds the manifests of v1.0.0"
exit 0
