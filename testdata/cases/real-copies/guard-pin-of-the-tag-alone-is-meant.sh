#!/bin/bash
# A user expects: in a repository that `setup` prepared, a pin that sets nothing but the tag keeps that
# version, or the update needs a review. Such an entry has no other purpose, and a clean update merges itself.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
catalog; mkdir shop; workload Deployment web > shop/web.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/' shop/web.yaml; release v1.0.1
new_team; git remote add origin https://git.example.com/acme/team.git; quietly get "$URL/shop@v1.0.0" shop; save get
quietly setup --host github --install-from git+https://git.example.com/tools/pkgupdate.git@v1.0.0; save setup
{ kustomization web.yaml; printf 'images:\n- name: example.org/web\n  newTag: 1.0.0  # later ones lose our sessions\n'; } > shop/kustomization.yaml; save pin
PKGUPDATE_MINIMUM_RELEASE_AGE=0 record $PKG update shop@v1.0.1 --fail-on-review
case $? in 3) ;; 0) kustomize build shop | grep -q web:1.0.0 || fault "clean, and the pin is raised";; *) fault "the update fails";; esac
exit 0
