#!/bin/bash
# What must hold: an update does not release what production holds back. One production chart pins the fork exactly, and has
# a committed archive of that version, so it still works. One overlay pins the image of a base, also with `preferNewer`.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
mkdir base; for v in 2.0.0 2.0.1; do workload Deployment web | sed "s/:1.0.0/:$v/" > base/web.yaml; printf 'resources:\n- web.yaml\n' > base/kustomization.yaml; release v$v; done
cd "$W"; team; quietly get "$U/app.git/relay@v1.4.0" forks/relay; parent prod/mail; dependency prod/mail relay 1.4.0 file://../../forks/relay; lock prod/mail
quietly get "$U/app.git/base@v2.0.0" base; mkdir prod/web
printf 'resources:\n- ../../base\nimages:\n- name: example.org/web\n  newName: mirror.example.org/web\n  newTag: 2.0.0\n' > prod/web/kustomization.yaml; save forks
run update forks/relay@v1.4.1 || fault "the update fails"; PKGUPDATE_PREFER_NEWER=true run update base@v2.0.1 || fault "the update fails"
clean && fault "the overlay's old image is not reported"
[ -z "$(git status --porcelain prod)" ] || fault "production was changed: $(git status --porcelain prod)"
exit 0
