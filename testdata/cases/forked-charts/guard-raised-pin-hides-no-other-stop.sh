#!/bin/bash
# What must hold: the parent's exact pin stops an update today, and so hides further causes. Once that pin follows,
# an update is still clean only if it is deployed: not with a tag in the parent's values, not while Flux waits for
# the parent's version, and not while a grandparent has a committed archive of the parent.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
parent mail; dependency mail relay 1.4.0 file://vendor/relay
save fork
start() { cd "$W" && rm -rf team && cp -a start team && cd team || die start; }
cp -a "$W/team" "$W/start"
start; printf 'relay:\n  image:\n    tag: 1.4.0\n' > mail/values.yaml; save tag; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
! clean || deploys mail | grep -q relay:1.4.1 || fault "clean, but the parent's values keep the old image"

start; mkdir clusters; git remote add origin https://git.example.com/acme/team.git
printf 'apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata:\n  name: team\nspec:\n  interval: 1m\n  url: https://git.example.com/acme/team.git\n' > clusters/source.yaml
printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: mail\nspec:\n  interval: 10m\n  chart:\n    spec:\n      chart: ./mail\n      sourceRef:\n        kind: GitRepository\n        name: team\n' > clusters/release.yaml
save flux; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
clean && grep -q '^version: 0.1.0' mail/Chart.yaml && git diff --quiet clusters && fault "clean, but Flux keeps the old parent"

start; lock mail; rm mail/Chart.lock; parent site; dependency site mail 0.1.0 file://../mail; lock site; git add -f site; save site; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
! clean || helm template web site | grep -q relay:1.4.1 || fault "clean, but the grandparent deploys its old archive"
exit 0
