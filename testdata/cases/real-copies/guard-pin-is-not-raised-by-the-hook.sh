#!/bin/bash
# A user expects: with preferNewer, a Git merge of a vendor branch changes no file that neither branch
# changed, and leaves the work tree clean. The hook only says that the pin holds the image.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
# `git enable` stores the first pkgupdate on PATH, so that must be the one under test.
mkdir bin; printf '#!/bin/bash\nPATH=%q exec %s "$@"\n' "$PATH" "$PKG" > bin/pkgupdate; chmod +x bin/pkgupdate; PATH=$W/bin:$PATH
catalog; mkdir shop; workload Deployment web > shop/web.yaml; release v1.0.0; sed -i 's/1.0.0/1.0.1/' shop/web.yaml; release v1.0.1
new_team; quietly get "$URL/shop@v1.0.0" shop; quietly git enable; prefer_newer; save get
git switch -qc vendor; quietly update shop@v1.0.1; save update; git switch -q main
{ kustomization web.yaml; printf 'images:\n- name: example.org/web\n  newName: mirror.example.com/web\n  newTag: 1.0.0\n'; } > shop/kustomization.yaml; save pin
: > "$W/out"; record git merge vendor || fault "the merge stops"
[ -z "$(git status --porcelain)" ] && git diff --quiet HEAD^ HEAD -- shop/kustomization.yaml || fault "the hook edited a file"
grep -q 'web:1.0.0' "$W/out" || fault "nothing names the held image"
exit 0
