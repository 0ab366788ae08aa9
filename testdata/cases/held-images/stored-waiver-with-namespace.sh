#!/bin/bash
# A user expects: a stored waiver accepts their pin by resource or by file, but not for another namespace.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/held-images/helpers.bash" || exit 2
need kustomize
upstream
publish 1.0.0; release v1.0.0; publish 1.1.0; release v1.1.0
get v1.0.0; pin 'newTag: 1.0.0'
update_with() {
  printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: team\n' > pkgupdate.yaml
  echo "warnings: [{check: held-image, resource: $1, then: ignore}]" >> pkgupdate.yaml; save waiver
  must update app@v1.1.0 --dry-run
}
for place in apps/Deployment/store/web Deployment/store/web web.yaml; do
  update_with $place; clean || fault "the waiver for $place does not accept the pin"
done
update_with Deployment/staging/web; says 'Verdict: review \(held-image\)'
