#!/bin/bash
# A user expects: a package that kpt fetched, and that nobody edited, has no local changes. kpt quotes
# the numbers and booleans in the configMap of a step.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q catalog && cd catalog && mkdir web || die init
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  validators:\n    - image: example.org/lint:v1\n      configMap:\n        strict: true\n' > web/Kptfile
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: fast\n' > web/config.yaml
save first; git tag v1.0.0; sed -i 's/fast/safe/' web/config.yaml; save second; git tag v1.0.1; cd ..; ln -s catalog catalog.git
git init -q team && cd team || die init
quietly get https://git.example.com/acme/catalog.git/web@v1.0.0 web --strategy fast-forward
trigger && sed -i 's/strict: true/strict: "true"/' web/Kptfile # as `kpt pkg get` writes it
save fetch
record $PKG update web@v1.0.1 || fault "the unedited package is refused"
exit 0
