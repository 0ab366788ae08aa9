#!/bin/bash
# A user expects: an Application is checked once it was rendered with all its values, and not before.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
release v1.0.0; chart 1.0.1 2.1.1; release v1.0.1
application() {
  printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: notes}\nspec:\n'
  printf '  source: {repoURL: "%s/team.git", path: app, helm: {valueFiles: [%s]}}\n' $U "$1"
}
get v1.0.0; application /prod.yaml > application.yaml; echo 'image: {repository: mirror.example.com/own}' > prod.yaml; save fork
must update app@v1.0.1 --dry-run; clean || fault "the Application is not checked"; says 'own 2.1.0 → 2.1.1'
must update app@v1.0.1 --dry-run --no-build; needs_review not-checked
application '/prod.yaml, /elsewhere.yaml' > application.yaml; save elsewhere
must update app@v1.0.1 --dry-run; needs_review not-checked; says 'rendered without `/elsewhere.yaml`'
exit 0
