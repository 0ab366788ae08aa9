#!/bin/bash
# A user expects: a render that lacks a part of the chart neither checks an Application nor replaces the search for words.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; need kustomize; chart_upstream
echo 'dependencies: [{name: node, version: 1.0.0, repository: "https://example.com", condition: node.enabled}]' >> $T/../Chart.yaml
release v1.0.0
{ echo '{{- if (.Values.node).agent }}'; deployment agent agent:1 | sed 1d; printf '          securityContext:\n            privileged: true\n{{- end }}\n'; } > $T/agent.yaml
release v1.0.1
application() {
  printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: notes}\nspec:\n'
  printf '  source: {repoURL: "%s/team.git", path: app, helm: {valuesObject: {node: {enabled: %s}}}}\n' $U "$1"
}
get v1.0.0; application true > application.yaml; save fork
must update app@v1.0.1 --dry-run; needs_review new-privileges; says 'skipped .rendered without the dependency `node`'
application false > application.yaml; save "switch the dependency off"
must update app@v1.0.1 --dry-run; clean || fault "a dependency that is switched off stops the update"
echo '{"$ref": "other.json"}' > app/values.schema.json; save schema
must update app@v1.0.1 --dry-run; needs_review not-checked; says 'without a check of the values'
exit 0
