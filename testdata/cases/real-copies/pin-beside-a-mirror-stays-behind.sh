#!/bin/bash
# A user expects: with preferNewer, a tag that the team wrote beside its mirror's name, and that equals
# upstream's old version, follows upstream's patch without a review. Another image with that tag stays.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
catalog; mkdir shop; workload Deployment web > shop/web.yaml; workload Deployment cache > shop/cache.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/' shop/web.yaml; release v1.0.1
new_team; quietly get "$URL/shop@v1.0.0" shop; prefer_newer
{ kustomization cache.yaml web.yaml
  printf 'images:\n- name: example.org/cache\n  newName: mirror.example.com/cache\n  newTag: 1.0.0\n- name: example.org/web\n  newName: mirror.example.com/web  # copied each night\n'
  trigger && echo '  newTag: 1.0.0'; } > shop/kustomization.yaml
save copy
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops for an edit that it could make"
kustomize build shop > "$W/built" || fault "the build fails"
grep -q 'image: mirror.example.com/web:1.0.1$' "$W/built" || fault "the new image is missing"
grep -q 'image: mirror.example.com/cache:1.0.0$' "$W/built" || fault "the other image was changed"
grep -q 'copied each night' shop/kustomization.yaml || fault "the comment is lost"
record $PKG undo shop && git diff --quiet HEAD || fault "undo does not restore the files"
exit 0
